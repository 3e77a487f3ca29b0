//go:build !light

package app

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"strings"
	"time"

	"github.com/gitopsctr/gitopsctr/internal/base/platform"
	"github.com/gitopsctr/gitopsctr/internal/cmd/cli"
	"github.com/gitopsctr/gitopsctr/internal/driver/oci/attestation"
	"github.com/gitopsctr/gitopsctr/internal/engine/operation"
)

// attestations builds the policy for signing and verifying images from the job's environment variables. It returns nil if none is
// configured. Keys are read only when they are needed, and relative paths start at dir.
func attestations(s *cli.IO, dir string) (*attestation.Policy, error) {
	options := attestation.Options{
		Sign: s.Getenv(signVariable), Token: identityToken(s),
		TrustedRoot: platform.AbsoluteIfSet(dir, s.Getenv("GITOPSCTR_SIGSTORE_ROOT")),
		Services:    platform.AbsoluteIfSet(dir, s.Getenv("GITOPSCTR_SIGSTORE_SERVICES")),
		Builder:     "https://github.com/gitopsctr/gitopsctr", Run: controller(s).WorkflowURL,
		Key: func() (key, password []byte, err error) {
			key, err = keyText(s, dir, s.Getenv(signVariable))
			return key, []byte(s.Getenv("COSIGN_PASSWORD")), err
		},
	}
	if workflow := s.Getenv("GITHUB_WORKFLOW_REF"); workflow != "" {
		options.Builder = cmp.Or(s.Getenv("GITHUB_SERVER_URL"), "https://github.com") + "/" + workflow
	}
	for _, kind := range strings.FieldsFunc(s.Getenv(attestVariable), func(r rune) bool { return r == ',' || r == ' ' || r == '\n' }) {
		switch kind {
		case "sbom":
			options.SBOM = true
		case "provenance":
			options.Provenance = true
		default:
			return nil, &operation.UsageError{Message: fmt.Sprintf("%s: %q is not an attestation type; write sbom, provenance, or both separated by a comma", attestVariable, kind)}
		}
	}
	options.Require = requiredSigners(s, dir)
	attests := options.SBOM || options.Provenance
	if options.Sign == "" && !attests && options.Require == nil {
		return nil, nil
	}
	return attestation.New(options), nil
}

// requiredSigners returns the accepted signers, or nil if images need no signature. Each word of the variable is either an identity in the
// form https://ISSUER=SUBJECT, or the location of a public key.
func requiredSigners(s *cli.IO, dir string) *attestation.Signers {
	var signers attestation.Signers
	var keys []string
	for signer := range strings.FieldsSeq(s.Getenv(requireVariable)) {
		if issuer, subject, ok := strings.Cut(signer, "="); ok && strings.HasPrefix(issuer, "https://") {
			signers.Identities = append(signers.Identities, attestation.Identity{Issuer: issuer, Subject: subject})
		} else {
			keys = append(keys, signer)
		}
	}
	if len(keys) == 0 && len(signers.Identities) == 0 {
		return nil
	}
	if len(keys) > 0 {
		signers.Keys = func() (all []byte, err error) {
			for _, key := range keys {
				text, err := keyText(s, dir, key)
				if err != nil {
					return nil, err
				}
				all = append(append(all, text...), '\n')
			}
			return all, nil
		}
	}
	return &signers
}

// keyText reads a key from a file or, as in cosign, from env://NAME.
func keyText(s *cli.IO, dir, where string) ([]byte, error) {
	name, ok := strings.CutPrefix(where, "env://")
	if !ok {
		return os.ReadFile(platform.AbsoluteIfSet(dir, where))
	}
	text := s.Getenv(name)
	if text == "" {
		return nil, fmt.Errorf("the variable %s is empty", name)
	}
	return []byte(text), nil
}

// identityToken returns a source of the job's OIDC token: SIGSTORE_ID_TOKEN, or else the runner.
func identityToken(s *cli.IO) func(context.Context) (string, error) {
	return func(ctx context.Context) (string, error) {
		if token := s.Getenv("SIGSTORE_ID_TOKEN"); token != "" {
			return token, nil
		}
		address := s.Getenv("ACTIONS_ID_TOKEN_REQUEST_URL")
		bearer := s.Getenv("ACTIONS_ID_TOKEN_REQUEST_TOKEN")
		if address == "" || bearer == "" {
			return "", errors.New("the job has no identity: neither SIGSTORE_ID_TOKEN nor the runner's token service is there")
		}
		ctx, cancel := context.WithTimeout(ctx, 30*time.Second)
		defer cancel()
		request, err := http.NewRequestWithContext(ctx, http.MethodGet, address+"&audience=sigstore", nil)
		if err != nil {
			return "", errors.New("the runner's token service has no valid address")
		}
		request.Header.Set("Authorization", "Bearer "+bearer)
		answer, err := http.DefaultClient.Do(request)
		if err != nil {
			return "", fmt.Errorf("ask the runner for the job's identity: %w", err)
		}
		defer func() { _ = answer.Body.Close() }()
		var token struct{ Value string }
		err = json.NewDecoder(io.LimitReader(answer.Body, 1<<20)).Decode(&token)
		if answer.StatusCode != http.StatusOK || err != nil || token.Value == "" {
			return "", fmt.Errorf("the runner's token service answered %s without a token", answer.Status)
		}
		return token.Value, nil
	}
}
