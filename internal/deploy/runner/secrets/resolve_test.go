package secrets

import (
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/expression"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
	"github.com/gitopsctr/gitopsctr/internal/driver"
)

// The key pair is the test vector of the age specification.
const (
	recipient = "age1zvkyg2lqzraa2lnjvqej32nkuu0ues2s82hzrye869xeexvn73equnujwj"
	identity  = "AGE-SECRET-KEY-1GFPYYSJZGFPYYSJZGFPYYSJZGFPYYSJZGFPYYSJZGFPYYSJZGFPQ4EGAEX"
)

func decode(t *testing.T, text string) *document.Node {
	t.Helper()
	n, err := document.Decode("test.yaml", []byte(text))
	if err != nil {
		t.Fatal(err)
	}
	return n
}

// encrypted returns a checkout with the files encrypted, and a Guard whose job has the key but must install sops.
func encrypted(t *testing.T, files map[string]string) (string, *Guard) {
	t.Helper()
	program, err := exec.LookPath("sops")
	if err != nil {
		hosttest.Missing(t, "sops is not installed")
	}
	dir := t.TempDir()
	for name, text := range files {
		file := filepath.Join(dir, name)
		if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		if out, err := exec.CommandContext(t.Context(), program, "--encrypt", "--age", recipient, "--in-place", file).CombinedOutput(); err != nil {
			t.Fatalf("%v: %s", err, out)
		}
	}
	g := NewGuard(Config{Job: []string{"SOPS_AGE_KEY=" + identity, "HOME=" + dir, "SEALED=ENC[AES256_GCM,data:YWJj,iv:ZGVm,tag:Z2hp,type:str]"},
		Mask: driver.NewMasker()})
	g.InstallSops = func(context.Context) (string, error) { return program, nil }
	return dir, g
}

func TestResolve(t *testing.T) {
	t.Parallel()
	dir, g := encrypted(t, map[string]string{
		"a.yaml": "db: {password: from-yaml, port: 5432}\n", "a.env": "TOKEN=from-dotenv\n", "key.pem": "first line\nsecond line\n",
	})
	outputs := func(_ context.Context, source resource.OutputSource) (Output, error) {
		return map[string]Output{
			"login":    {Value: decode(t, "{user: from-output, port: 1}")},
			"host":     {Value: document.NewString("db.example.com"), Recorded: true},
			"changing": {Unknown: true},
		}[source.Name], nil
	}
	for _, tt := range []struct {
		source, want, err string
		public            bool
	}{
		{source: "{fromSops: {file: a.yaml, pointer: /db/password}}", want: "from-yaml"},
		{source: "{fromSops: {file: a.yaml, pointer: /db}}", want: `{"password":"from-yaml","port":5432}`},
		{source: "{fromSops: {file: a.env, pointer: /TOKEN}}", want: "from-dotenv"},
		{source: "{fromSops: {file: key.pem}}", want: "first line\nsecond line\n"},
		{source: "{fromSops: {file: a.env, pointer: /TOKN}}", err: `spec.secretEnv.A: a.env has no value at /TOKN; did you mean "/TOKEN"?`},
		{source: "{fromSops: {file: key.pem, pointer: /a}}", err: "has no keys"},
		{source: "{fromSops: {file: ../a.yaml}}", err: "cannot read ../a.yaml"},
		{source: "{fromOutput: {unit: db, name: login, pointer: /user}}", want: "from-output"},
		{source: "{fromOutput: {unit: db, name: login, pointer: /other}}", err: "the output login of db has no value at /other"},
		{source: "{fromOutput: {unit: db, name: host}}", want: "db.example.com", public: true},
		{source: "{fromOutput: {unit: db, name: changing, pointer: /a}}", want: expression.Placeholder, public: true},
		{source: "SEALED", err: "SEALED holds SOPS ciphertext"},
	} {
		u := driver.Unit{Kind: "Terraform", Checkout: driver.Checkout{Dir: dir}, TempDir: t.TempDir(), Spec: decode(t, "source: {path: .}\nsecretEnv: {A: "+tt.source+"}")}
		err := resolveInto(t, g, &u, outputs)
		if (err != nil) != (tt.err != "") || err != nil && !strings.Contains(err.Error(), tt.err) {
			t.Errorf("%s: want the error %q, got %v", tt.source, tt.err, err)
		}
		got, _ := driver.Lookup(u.Env, "A")
		if shown := g.Mask.String(got) == got; got != tt.want || err == nil && shown != tt.public {
			t.Errorf("%s: want %q and shown %t, got %q and %t", tt.source, tt.want, tt.public, got, shown)
		}
	}
}

func TestDecryptRedactsOnlyEncryptedValues(t *testing.T) {
	t.Parallel()
	files := map[string]string{
		"values.yaml": "password: hidden-one\nregion_unencrypted: visible-region\nlist: [hidden-two]\n",
		"a.tfvars":    "# visible comment\nvisible_name = \"hidden\\\"three\"\nkey = <<-VISIBLE\n  hidden+four==\nVISIBLE\nusers = { a = \"hidden=five\" }\n",
	}
	dir, g := encrypted(t, files)
	u := driver.Unit{Kind: "Terraform", TempDir: t.TempDir()}
	if err := resolveInto(t, g, &u, nil); err != nil {
		t.Fatal(err)
	}
	for name := range files {
		data, err := os.ReadFile(filepath.Join(dir, name))
		if err != nil {
			t.Fatal(err)
		}
		plain, err := u.Decrypt(t.Context(), name, data)
		if shown := g.Mask.String(string(plain)); err != nil || !strings.Contains(string(plain), "hidden") || strings.Contains(shown, "hidden") {
			t.Errorf("%s is shown as %q, with the error %v", name, shown, err)
		}
	}
	const want = "visible-region visible_name # visible comment VISIBLE ***"
	if got := g.Mask.String(strings.Replace(want, "***", `hidden"three`, 1)); got != want {
		t.Errorf("want %q, got %q", want, got)
	}
}

func required(string) driver.SecretNeed { return driver.SecretRequired }

func TestOnlyNeededSourcesAreRead(t *testing.T) {
	t.Parallel()
	spec, err := document.Decode("spec.yaml", []byte(`
secretEnv:
  OUTPUT: {fromOutput: {unit: db, name: password}}
  FILE: {fromSops: {file: secrets.yaml}}
  MAYBE: ABSENT
  SHARED_MAYBE: SHARED
  SHARED_NEEDED: SHARED
`))
	if err != nil {
		t.Fatal(err)
	}
	needs := map[string]driver.SecretNeed{"/secretEnv/MAYBE": driver.SecretOptional, "/secretEnv/SHARED_MAYBE": driver.SecretOptional,
		"/secretEnv/SHARED_NEEDED": driver.SecretRequired}
	outputs := func(context.Context, resource.OutputSource) (Output, error) {
		t.Error("an unused output was read")
		return Output{}, nil
	}
	u := driver.Unit{Kind: "Command", Spec: spec}
	_, _, optional, needed := NewGuard(Config{Job: []string{"GITHUB_ACTIONS=true"}, Mask: driver.NewMasker()}).
		Resolve(t.Context(), u.Facts, outputs, func(at string) driver.SecretNeed { return needs[at] })
	if optional == nil || optional.Error() != "spec.secretEnv.MAYBE: the variable ABSENT is unset or empty; set it in the job; if the generated workflow lacks it, run gitopsctr create workflow --force" {
		t.Errorf("optional: want only ABSENT, got %v", optional)
	}
	if needed == nil || !strings.HasSuffix(needed.Error(), "the variable SHARED is unset or empty; set it in the job; if the generated workflow lacks it, run gitopsctr create workflow --force") {
		t.Errorf("required: want only SHARED, got %v", needed)
	}
}

// resolveInto gives a Unit its secrets, all of which are required.
func resolveInto(t *testing.T, g *Guard, u *driver.Unit, outputs OutputFunc) (err error) {
	u.Access, u.Sops, _, err = g.Resolve(t.Context(), u.Facts, outputs, required)
	return err
}
