package secrets

import (
	"bytes"
	"context"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/base/parallel"
	"github.com/gitopsctr/gitopsctr/internal/base/pause"
	"github.com/gitopsctr/gitopsctr/internal/driver"
)

// RedactDecryptedFiles implements driver.Decrypter. It outlasts a timeout or a cancellation, whose error quotes the program too.
func (s sops) RedactDecryptedFiles(ctx context.Context, files map[string][]byte, redaction driver.FileRedaction) map[string]error {
	ctx, cancel := pause.WithGracePeriod(ctx)
	defer cancel()
	var names []string
	for name := range files {
		if s.tried[name] < redaction {
			s.tried[name] = redaction
			names = append(names, name)
		}
	}
	if len(names) == 0 {
		return nil
	}
	failures := map[string]error{}
	if _, err := s.program(ctx); err != nil { // each file would wait for a download of its own to fail
		for _, name := range names {
			failures[name] = missingSops(name, err)
		}
		return failures
	}
	slices.Sort(names)
	errs := make([]error, len(names))
	parallel.Each(len(names), func(i int) { errs[i] = s.redact(ctx, names[i], files[names[i]], redaction) })
	for i, err := range errs {
		if err != nil {
			failures[names[i]] = err
		}
	}
	return failures
}

// redact decrypts one file, redacts the selected values, and keeps its secrets out of the Unit's outputs.
func (s sops) redact(ctx context.Context, name string, data []byte, redaction driver.FileRedaction) error {
	format := driver.SopsFormatOf(name, data)
	plain, err := s.run(ctx, name, format, format, data)
	if err != nil {
		return err
	}
	found := fileSecrets(name, format, plain)
	var values []string
	if redaction == driver.RedactAllValues {
		values = encryptedValues(name, format, data, plain)
	}
	for _, secret := range found {
		if isEncrypted := !bytes.Contains(data, []byte(secret.value)); isEncrypted {
			values = append(values, secret.value)
		}
	}
	s.guard.Mask.Add(values...)
	s.guard.mu.Lock()
	defer s.guard.mu.Unlock()
	s.guard.read[s.owner] = append(s.guard.read[s.owner], found...)
	return nil
}
