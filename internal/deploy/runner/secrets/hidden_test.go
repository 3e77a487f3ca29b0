package secrets

import (
	"io"
	"io/fs"
	"path/filepath"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/drivertest"
	"github.com/gitopsctr/gitopsctr/internal/git/gittest"
)

func TestHiddenValuesInOutputs(t *testing.T) {
	t.Parallel()
	const (
		key     = "made-up-4711"
		arn     = "arn:aws:kms:north:111122223333:key/a"
		sshKey  = "ssh-ed25519 AAAAmadeup ops@example.test"
		hook    = "https://hooks.example.test/services/" + key
		dsn     = "https://0123456789madeup0123@errors.example.test/7"
		uuid    = "01234567-89ab-cdef-0123-456789abcdef"
		refused = "refused"
		warned  = "warned"
	)
	decryptsAsIs := filepath.Join(t.TempDir(), "sops")
	gittest.Program(t, decryptsAsIs, "#!"+hosttest.Tool(t, "sh")+"\nprintf %s \"$PLAIN\"\n")
	for _, r := range []struct {
		// secret is a variable from the workflow's secrets, and variable any other. A tool masks masked, and decrypts yaml and dotenv.
		secret, variable, masked, yaml, dotenv string
		// The output is key unless it is set. committed is the text of a file, and earlier the output in an earlier Receipt.
		output, committed, earlier string
		want                       string
	}{
		{secret: "TF_VAR_stripe_key=" + key, want: refused},
		{secret: "MAPSKEY=" + key, want: refused},
		{secret: "GH_PAT=" + key, want: refused},
		{secret: "DEPLOY_HOOK=" + key, want: refused},
		{secret: "CHAT_WEBHOOK_URL=" + key, want: refused},
		{secret: "ERRORS_DSN=" + dsn, output: dsn, want: refused},
		{secret: "CHAT=" + hook, output: hook, want: refused},
		{secret: "STORAGE=AccountName=shop;AccountKey=" + key, want: refused},
		{secret: "STORAGE=AccountName=shopfiles;AccountKey=" + key, output: "shopfiles"},
		{secret: "CLUSTER=" + key},
		{secret: "KEY_NAME=" + key, want: warned},
		{secret: "NEXT_PUBLIC_DSN=" + dsn, output: dsn, want: warned},
		{secret: "PAY_PUBLISHABLE_KEY=" + key, want: warned},
		{secret: "TF_VAR_kms_key=" + arn, output: arn, want: warned},
		{secret: "TF_VAR_ssh_key=" + sshKey, output: sshKey, want: warned},
		{secret: "MAPS_KEY=" + key, committed: key, want: warned},
		{secret: "MAPS_KEY=" + key, earlier: key, want: warned},
		{secret: "MAPS_KEY=" + key, earlier: "another-key", want: refused},
		{variable: "TF_VAR_kms_key=" + key, want: warned},

		{masked: key, want: refused},
		{masked: key, committed: key, want: warned},
		{masked: uuid, output: "/subscriptions/" + uuid + "/resourceGroups/net", want: warned},
		{masked: uuid, output: uuid, want: refused},
		{masked: "210987654321", output: "arn:aws:iam::210987654321:role/a", want: warned},

		{yaml: "password: " + key, want: refused},
		{yaml: "db: {apiKey: " + key + "}", want: refused},
		{yaml: "secret_key_base: " + key, want: refused},
		{yaml: "tokens: [" + key + "]", want: refused},
		{yaml: "passwords: {app: " + key + "}", want: refused},
		{yaml: "url: postgres://app:" + key + "@db", want: refused},
		{yaml: "url: postgres://app:" + key + "@db.example.test", output: "db.example.test"},
		{yaml: "secrets: {domain: " + key + ", zone: " + key + "}", want: warned},
		{yaml: "{auth_domain: " + key + ", secretName: " + key + ", kms_key_id: " + key + ", public_key: " + key + "}", want: warned},
		{yaml: "secrets_bucket: " + key, want: warned},
		{yaml: "kms_key: " + arn, output: arn, want: warned},
		{dotenv: "HOST=db\nDB_PASSWORD=" + key, want: refused},
		{dotenv: "HOST=" + key + "\nDB_PASSWORD=another-key", want: warned},
	} {
		job := []string{r.secret, r.variable}
		g := NewGuard(Config{Job: job, Mask: driver.NewMasker(driver.SecretsFromEnv(job)...)})
		name, _, _ := strings.Cut(r.secret, "=")
		g.WorkflowSecrets = strings.Fields(name)
		_, _ = io.WriteString(driver.NewLines(io.Discard, g.Mask), "::add-mask::"+r.masked+"\n") // it never fails

		outputs := func(text string) *document.Node { return document.NewMap().With("x", document.NewString(text)) }
		u := drivertest.Unit(driver.Unit{Kind: "Command", Spec: decode(t, "observeOutputs: [x]")})
		drivertest.Wire(&u, drivertest.Stubs{Commit: func() (fs.FS, error) { return fstest.MapFS{"a": {Data: []byte(r.committed)}}, nil }})
		drivertest.Wire(&u, drivertest.Stubs{HasRecorded: func(match func(*document.Node) bool) bool { return match(outputs(r.earlier)) }})
		const ciphertext = "ENC[AES256_GCM,data:,iv:a,tag:a,type:str]"
		for file, plain := range map[string]string{"sops: " + ciphertext: r.yaml, "sops_mac=" + ciphertext: r.dotenv} {
			if plain == "" {
				continue
			}
			tool := sops{guard: g, owner: ownerOf(u.Facts), tempDir: t.TempDir(), env: []string{"PATH=" + filepath.Dir(decryptsAsIs), "PLAIN=" + plain}}
			if err := tool.redact(t.Context(), "secrets", []byte(file), driver.RedactAllValues); err != nil {
				t.Fatal(err)
			}
		}
		if r.output == "" {
			r.output = key
		}
		got := ""
		if err := g.CheckOutputs(drivertest.Stub{}, u, outputs("a "+r.output)); err != nil {
			got = refused
		} else if len(g.OutputWarnings(drivertest.Stub{}, u, outputs("a "+r.output))) > 0 {
			got = warned
		}
		if got != r.want {
			t.Errorf("%+v: got %q", r, got)
		}
	}
}

// allowsAll is a driver whose source allows recording every output.
type allowsAll struct{ drivertest.Stub }

func (allowsAll) Secrets(_ fs.FS, _, recorded *document.Node) ([]string, error) {
	return recorded.Texts(), nil
}

func TestOnlyUnintendedRecordsAreWarnedOf(t *testing.T) {
	t.Parallel()
	g := NewGuard(Config{Mask: driver.NewMasker("made-up-4711")})
	u := drivertest.Unit(driver.Unit{Kind: "Command", Spec: decode(t, "observeOutputs: [x]")})
	if got := g.OutputWarnings(allowsAll{}, u, decode(t, "x: made-up-4711")); got != nil {
		t.Errorf("an allowed output: got %v", got)
	}
	if got := g.OutputWarnings(drivertest.Stub{}, u, decode(t, "unobserved: made-up-4711")); got != nil {
		t.Errorf("an output that is not recorded: got %v", got)
	}
}
