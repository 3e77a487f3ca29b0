package gitstate

import "github.com/gitopsctr/gitopsctr/internal/git/transport"

// These names have moved to package transport.
type (
	Credentials = transport.Credentials
	WebSettings = transport.HTTPSettings
	FetchError  = transport.FetchError
	PushError   = transport.PushError
)

// Moved is [transport.Moved].
const Moved = transport.Moved
