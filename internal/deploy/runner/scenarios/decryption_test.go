package scenarios

import (
	"encoding/json"
	"fmt"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
	"github.com/gitopsctr/gitopsctr/internal/driver/command"
	"github.com/gitopsctr/gitopsctr/internal/engine"
	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

// The key is the test vector of the age specification.
const (
	ageRecipient = "age1zvkyg2lqzraa2lnjvqej32nkuu0ues2s82hzrye869xeexvn73equnujwj"
	ageKey       = "AGE-SECRET-KEY-1GFPYYSJZGFPYYSJZGFPYYSJZGFPYYSJZGFPYYSJZGFPYYSJZGFPQ4EGAEX"
)

// decryptions are the ways in which prepare decrypts a FILE.
var decryptions = []string{"sops decrypt FILE > plain.json", "sops decrypt --in-place FILE", "sops decrypt FILE > plain.json; rm FILE"}

// deployWithDecryption encrypts the canary into a file, and deploys a Unit whose prepare decrypts it.
func (s leakingScript) deployWithDecryption(seed uint64) {
	sops := hosttest.Tool(s.T, "sops")
	plain, err := json.Marshal(map[string]any{"db": map[string]string{"password": s.value}, "tool": marker})
	s.Check(err)
	s.give("plain.json", string(plain))
	encrypted, err := exec.CommandContext(s.T.Context(), sops, "encrypt", "--age", ageRecipient, filepath.Join(s.dir, "plain.json")).Output()
	s.Check(err)
	s.Write("app/secrets.json", string(encrypted))
	script := strings.ReplaceAll(decryptions[seed%uint64(len(decryptions))], "FILE", "secrets.json")
	s.deploy(fmt.Sprintf("prepare: [%q], ", script), "SOPS_AGE_KEY="+ageKey, "PATH=/usr/bin:/bin:"+filepath.Dir(sops))
}

// The Unit that has masked a value is deployed, so no later run learns that the value is secret.
func TestOutputWithAMaskedValueStaysRefused(t *testing.T) {
	t.Parallel()
	w := enginetest.New(t)
	w.Configure = func(c *engine.Config) {
		c.Env = append(c.Env, "LICENCE=made-up-4711")
		c.Drivers["Command"] = command.New(command.Options{Env: c.Env, Mask: c.Masker})
	}
	const head = "{apiVersion: unit.gitopsctr.io/v1, kind: Command, metadata: {name: %s}, spec: {%s}}"
	w.Write("deployment/environments/dev/units/login.yaml", fmt.Sprintf(head, "login", `commands: {apply: 'echo "::add-mask::$LICENCE"'}`))
	writeApp := func(url string) {
		w.Write("deployment/environments/dev/units/app.yaml", fmt.Sprintf(head, "app", `dependsOn: [login], observeOutputs: [name, url], `+
			`commands: {apply: 'echo "{\"name\": \"shop\", \"url\": \"`+url+`\"}" > "$GITOPSCTR_OUTPUTS"'}`))
	}
	writeApp("db/$LICENCE")
	w.Do(`push; ! converge -e dev --yes; prints the output "url" contains the value of an ::add-mask:: line`)
	for range 2 {
		w.Do(`! converge -e dev --yes; prints an earlier run has refused the output "url"`)
	}
	w.Do(`! reconcile -e dev --unit app --reapply --yes; prints an earlier run has refused the output "url"`)
	if files := fmt.Sprint(w.At("observed/dev").Files); strings.Contains(files, "made-up-4711") {
		t.Fatalf("the masked value is committed:\n%s", files)
	}
	writeApp("db/public")
	w.Do("deploy dev; show observed/dev:units/app.yaml; stdout db/public")
}
