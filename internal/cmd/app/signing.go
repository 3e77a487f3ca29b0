package app

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/cmd/cli"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
)

// signingKey loads the key that signs commits, given as its text or as a file. It returns nil if none is configured.
func signingKey(s *cli.IO, settings cli.Settings) (*gitstate.SigningKey, error) {
	name := `input "signing-key"`
	value := settings.SigningKey.Reveal()
	if value == "" {
		name = "GITOPSCTR_SIGNING_KEY"
		if value = s.Getenv(name); value == "" {
			return nil, nil
		}
	}
	data := []byte(value)
	if !strings.Contains(value, "-----BEGIN") {
		var err error
		data, err = os.ReadFile(value)
		if failed, ok := errors.AsType[*fs.PathError](err); ok { // the value is not quoted: it may be a damaged key
			return nil, fmt.Errorf("%s must be an SSH private key or the path of one: %w", name, failed.Err)
		}
	}
	key, err := gitstate.ParseSigningKey(data, s.Getenv("GITOPSCTR_SIGNING_KEY_PASSPHRASE"))
	if err != nil {
		return nil, fmt.Errorf("%s: %w", name, err)
	}
	return key, nil
}
