package awsconfig

import (
	"errors"
	"strings"

	"github.com/aws/smithy-go"
)

// ExpiredFix is the remedy for credentials that have expired.
const ExpiredFix = "the AWS login has expired: run again, and if the job needs longer, see docs/guides/cloud-login.md#how-long-a-login-lasts"

// IsExpired reports whether AWS refused a request because its credentials have expired.
func IsExpired(err error) bool {
	var refusal smithy.APIError
	return errors.As(err, &refusal) && strings.HasPrefix(refusal.ErrorCode(), "ExpiredToken") // some services append "Exception"
}
