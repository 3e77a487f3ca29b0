package secrets

import (
	"context"
	"errors"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/git/gittest"
)

func TestFromSopsNeedsAFileThatTheJobCanDecrypt(t *testing.T) {
	t.Parallel()
	shell := hosttest.Tool(t, "sh")
	const (
		ciphertext = "ENC[AES256_GCM,data:YWJj,iv:ZGVm,tag:Z2hp,type:str]"
		mapping    = "token: " + ciphertext + "\nsops: {}\n"
		binary     = `{"data": "` + ciphertext + `", "sops": {}}`
		// These scripts stand in for sops.
		decrypts = `printf '{"token": "decrypted"}'`
		lacksKey = `printf 'Failed to get the data key.\n\nage1example: FAILED\n\nRecovery failed because\n' >&2; exit 128`
	)
	for _, tt := range []struct {
		name, file, pointer, sops string
		noSource                  bool
		want, wantErr             string
	}{
		{name: "a key of an encrypted file", file: mapping, pointer: "/token", sops: decrypts, want: "decrypted"},
		{name: "a Unit without a source", file: mapping, pointer: "/token", sops: decrypts, noSource: true,
			wantErr: "spec.secretEnv.TOKEN: fromSops needs spec.source"},
		{name: "a file that is not encrypted", file: "token: committed\n", pointer: "/token", sops: decrypts,
			wantErr: "secret is not encrypted with SOPS; encrypt it"},
		{name: "a whole binary file", file: binary, sops: "printf decrypted", want: "decrypted"},
		{name: "a key of a binary file", file: binary, pointer: "/token", sops: decrypts,
			wantErr: "secret is encrypted as a binary file, which has no keys; remove pointer"},
		{name: "a job without the key", file: mapping, pointer: "/token", sops: lacksKey,
			wantErr: "the job has no key for it:\nage1example: FAILED"},
		{name: "a relative key file", file: binary, sops: `printf "$SOPS_AGE_KEY_FILE"`, want: "/job/key.txt"},
		{name: "an absolute key file", file: binary, sops: `printf "$SOPS_AGE_SSH_PRIVATE_KEY_FILE"`, want: "/keys/ssh"},
		{name: "another failure of sops", file: mapping, pointer: "/token", sops: "echo MAC mismatch >&2; exit 51", wantErr: "MAC mismatch"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			t.Parallel()
			dir := t.TempDir()
			program := filepath.Join(dir, "sops")
			gittest.Program(t, program, "#!"+shell+"\n"+tt.sops+"\n")
			gittest.Write(t, filepath.Join(dir, "secret"), tt.file)
			g := NewGuard(Config{Job: []string{"PATH=" + dir, "SOPS_AGE_KEY_FILE=key.txt", "SOPS_AGE_SSH_PRIVATE_KEY_FILE=/keys/ssh"},
				Mask: driver.NewMasker()})
			g.Directory = "/job"
			g.InstallSops = func(context.Context) (string, error) { return program, nil }

			source := "file: secret"
			if tt.pointer != "" {
				source += ", pointer: " + tt.pointer
			}
			u := driver.Unit{Kind: "Command", TempDir: dir, Spec: decode(t, "secretEnv: {TOKEN: {fromSops: {"+source+"}}}")}
			if !tt.noSource {
				u.Spec = u.Spec.With("source", decode(t, "path: ."))
				u.Checkout.Dir = dir
			}
			err := resolveInto(t, g, &u, nil)
			if (err != nil) != (tt.wantErr != "") || err != nil && !strings.Contains(err.Error(), tt.wantErr) {
				t.Errorf("want the error %q, got %v", tt.wantErr, err)
			}
			if got, _ := driver.Lookup(u.Env, "TOKEN"); got != tt.want {
				t.Errorf("want the value %q, got %q", tt.want, got)
			}
		})
	}
}

// The plan of a pull request also plans the producers in other environments.
func TestNestedPlanDecryptsAsTheOuterOneDoes(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	installed := filepath.Join(t.TempDir(), "sops")
	gittest.Program(t, installed, "#!"+hosttest.Tool(t, "sh")+"\nprintf \"$SOPS_AGE_KEY_FILE\"\n")
	gittest.Write(t, filepath.Join(dir, "secret"), `{"data": "ENC[AES256_GCM,data:YWJj,iv:ZGVm,tag:Z2hp,type:str]", "sops": {}}`)
	outer := NewGuard(Config{Job: []string{"PATH=" + dir, "SOPS_AGE_KEY_FILE=key.txt"}, Mask: driver.NewMasker(), Directory: "/job",
		InstallSops: func(context.Context) (string, error) { return installed, nil }})
	u := driver.Unit{Kind: "Command", TempDir: dir, Spec: decode(t, "{source: {path: .}, secretEnv: {TOKEN: {fromSops: {file: secret}}}}")}
	u.Checkout.Dir = dir

	if err := resolveInto(t, outer.Nested(), &u, nil); err != nil {
		t.Fatal(err)
	}
	if got, _ := driver.Lookup(u.Env, "TOKEN"); got != "/job/key.txt" {
		t.Errorf("want the key file /job/key.txt, got %q", got)
	}
}

// A script may search hundreds of encrypted files on a runner that cannot download sops.
func TestSopsIsInstalledOnceForAllFiles(t *testing.T) {
	t.Parallel()
	var attempts atomic.Int32
	g := NewGuard(Config{Mask: driver.NewMasker(), InstallSops: func(context.Context) (string, error) {
		attempts.Add(1)
		return "", errors.New("no network")
	}})
	u := driver.Unit{Kind: "Command", TempDir: t.TempDir(), Spec: decode(t, "{}")}
	if err := resolveInto(t, g, &u, nil); err != nil {
		t.Fatal(err)
	}
	file := []byte(`{"data": "ENC[AES256_GCM,data:YWJj,iv:ZGVm,tag:Z2hp,type:str]", "sops": {}}`)
	failures := u.Sops.RedactDecryptedFiles(t.Context(), map[string][]byte{"a": file, "b": file, "c": file}, driver.RedactSecrets)
	if len(failures) != 3 || attempts.Load() != 1 {
		t.Errorf("want 3 failures after 1 attempt, got %v after %d", failures, attempts.Load())
	}
}
