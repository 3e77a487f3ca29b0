package driver

import (
	"cmp"
	"context"
	"fmt"
	"strings"
	"testing"
)

func TestJobSecretSaysWhyAVariableIsMissing(t *testing.T) {
	t.Parallel()
	job := Environment([]string{"PASSWORD=a-secret", "EMPTY=", "GITOPSCTR_TOKEN=a-secret", "GITHUB_TOKEN=a-secret", "GH_TOKEN=a-secret"}, "GH_TOKEN")
	for name, failure := range map[string]string{
		"PASSWORD":        "",
		"GH_TOKEN":        "",
		"GITHUB_TOKEN":    "is withheld from drivers; allow it with driver-env",
		"GITOPSCTR_TOKEN": "is reserved for the runner and gitopsctr",
		"EMPTY":           "is unset or empty",
	} {
		mask := NewMasker()
		secret, err := JobSecret(job, name, mask)
		if failure == "" && (err != nil || secret.Text() != "a-secret" || mask.String("a-secret") != "***") {
			t.Errorf("%s: want the value, redacted from now on; got %q and %v", name, secret.Text(), err)
		}
		if failure != "" && (secret.Value != nil || !strings.Contains(fmt.Sprint(err), failure)) {
			t.Errorf("%s: want an error with %q, got %q and %v", name, failure, secret.Text(), err)
		}
	}
}

func TestMissingSecretHasTheRemedyOfItsMachine(t *testing.T) {
	t.Parallel()
	for variable, want := range map[string]string{
		"GITHUB_ACTIONS=true": "; set it in the job; if the generated workflow lacks it, run gitopsctr create workflow --force",
		"USER=ada":            "; export it, or, if only your workflow has that secret, let a manual run finish the work",
	} {
		if _, err := JobSecret(Environment([]string{variable}), "PASSWORD", NewMasker()); !strings.HasSuffix(fmt.Sprint(err), want) {
			t.Errorf("%s: want an error that ends with %q, got %v", variable, want, err)
		}
	}
}

// formatDecrypter returns the format in place of the plaintext.
type formatDecrypter struct{ Decrypter }

func (formatDecrypter) Decrypt(_ context.Context, _ string, format SopsFormat, _ []byte) ([]byte, error) {
	return []byte(format), nil
}

func TestDecryptNeverReturnsCiphertext(t *testing.T) {
	t.Parallel()
	const copied, whole = "a: " + sealed + "\n", "a: " + sealed + "\nsops:\n"
	for name, test := range map[string]struct {
		text          string
		sops          Decrypter
		want, failure string
	}{
		"a plain file":          {text: "a: 1", want: "a: 1"},
		"an encrypted file":     {text: whole, sops: formatDecrypter{}, want: "yaml"},
		"nothing to decrypt it": {text: whole, failure: "SOPS files cannot be decrypted in this operation"},
		"a copied value":        {text: copied, sops: formatDecrypter{}, failure: "it has SOPS-encrypted values but no SOPS metadata"},
	} {
		got, err := Unit{Sops: cmp.Or(test.sops, NoDecrypter)}.Decrypt(t.Context(), "a.yaml", []byte(test.text))
		if string(got) != test.want || (err != nil) != (test.failure != "") || !strings.Contains(fmt.Sprint(err), test.failure) {
			t.Errorf("%s: want %q and the error %q, got %q and %v", name, test.want, test.failure, got, err)
		}
	}
}
