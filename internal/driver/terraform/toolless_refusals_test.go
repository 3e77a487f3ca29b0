package terraform

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/drivertest"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/config"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/plans"
)

// checkRefusal expects an error with the text want, or no error if that is "".
func checkRefusal(t *testing.T, name any, want string, err error) {
	t.Helper()
	if (err != nil) != (want != "") || !strings.Contains(fmt.Sprint(err), want) {
		t.Errorf("%v: want the error %q, got %v", name, want, err)
	}
}

func TestExecRefusesToApply(t *testing.T) {
	t.Parallel()
	const admitted = "neither terraform nor tofu was found in PATH" // the next step after the check
	for args, want := range map[string]string{
		"state list":            admitted,
		"plan -destroy":         admitted,
		"":                      "the arguments must start with a subcommand",
		"-chdir=. apply":        "the arguments must start with a subcommand",
		"apply":                 "apply would change the infrastructure without a record",
		"destroy -auto-approve": "destroy would change the infrastructure without a record",
	} {
		u := drivertest.Unit(driver.Unit{Spec: decodeMapping(t, "{source: {path: .}, terraform: {backend: {}, variables: {}, observeOutputs: []}}"),
			Checkout: driver.Checkout{Dir: t.TempDir()}, TempDir: t.TempDir(), Log: io.Discard})
		_, err := New(Options{}).RunTool(t.Context(), u, driver.Invocation{Args: strings.Fields(args)})
		checkRefusal(t, args, want, err)
	}
}

func TestReplacedAddressMustBeInThePlan(t *testing.T) {
	t.Parallel()
	p := plans.New()
	p.Listed = map[string][]driver.ResourceChange{"replace": {{Address: "a.old[0]"}}, "create": {{Address: "a.new"}}, "update": {{Address: "a.kept"}}}
	for addresses, want := range map[string]string{
		"":               "",
		"a.old[0] a.new": "",
		"a.old":          "the Unit has no resource instance a.old;",
		"a.new a.kept":   "the Unit has no resource instance a.kept;",
	} {
		s := &session{cli: &cli{}, unit: drivertest.Unit(driver.Unit{Mode: driver.Mode{Replace: strings.Fields(addresses)}})}
		checkRefusal(t, addresses, want, s.checkReplaced(p))
	}
}

// emptyDecrypter decrypts every file to nothing.
type emptyDecrypter struct{ driver.Decrypter }

func (emptyDecrypter) Decrypt(context.Context, string, driver.SopsFormat, []byte) ([]byte, error) {
	return nil, nil
}

func TestEncryptedSettingsNeedAFormatThatTerraformReads(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct{ text, want string }{
		"a.tfvars":      {`{"data": "ENC", "sops": {}}`, ""},
		"a.tfvars.json": {`{"a": "ENC", "sops": {}}`, ""},
		"a.yaml":        {"a: ENC\nsops:\n", "it is a SOPS file in yaml format, which Terraform cannot read"},
		"a.ini":         {"a = ENC\n[sops]\n", "it is a SOPS file in ini format, which Terraform cannot read"},
	} {
		text := strings.Replace(test.text, "ENC", "ENC[AES256_GCM,data:YWJj,iv:ZGVm,tag:Z2hp,type:str]", 1)
		_, err := decryptSettings(t.Context(), drivertest.Unit(driver.Unit{Sops: emptyDecrypter{}}), name, []byte(text))
		checkRefusal(t, name, test.want, err)
	}
}

func TestUnsavedRecoveryFileMakesTheEffectUnknown(t *testing.T) {
	t.Parallel()
	for keepDir, want := range map[string]string{
		t.TempDir(): "left recovery files, saved with mode 0600",
		"":          erroredState + " could not be saved: there is no recovery directory",
	} {
		c := &cli{dir: t.TempDir(), unit: drivertest.Unit(driver.Unit{KeepDir: keepDir})}
		if err := os.WriteFile(filepath.Join(c.dir, erroredState), []byte("{}"), 0o600); err != nil {
			t.Fatal(err)
		}
		err := c.saveRecoveryFiles(step{name: "apply", effects: true}, nil, &driver.Error{Op: "apply", Detail: "failed"})
		checkRefusal(t, keepDir, want, err)
		if e, ok := errors.AsType[*driver.Error](err); !ok || e.EffectUnknown != (keepDir == "") {
			t.Errorf("%q: want an unknown effect only without the directory, got %#v", keepDir, err)
		}
	}
}

func TestRemoteRunMustPrintAPlan(t *testing.T) {
	t.Parallel()
	const remote, noPlan = "Running plan in HCP Terraform.\n", "the output of the remote run contains no plan"
	for log, want := range map[string]string{
		remote + "No changes.\n":         "",
		remote + "Changes to Outputs:\n": "",
		remote + "Waiting for the run\n": noPlan,
		"No changes.\n":                  noPlan,
	} {
		output := &plans.Output{Parsed: plans.New()}
		for line := range strings.Lines(log) {
			if _, err := output.Write([]byte(line)); err != nil {
				t.Fatal(err)
			}
		}
		// There is no tool, so the state's secrets cannot be read. That is no error here.
		pl := &planner{cli: &cli{options: &Options{}, module: &config.Module{}, unit: drivertest.Unit(driver.Unit{Log: io.Discard})}}
		_, err := pl.readRemotePlan(t.Context(), output)
		checkRefusal(t, log, want, err)
	}
}

// A policy check must not pass because it was given an empty plan in place of the real one.
func TestRemoteRunWithChangesHasNoPlanJSON(t *testing.T) {
	t.Parallel()
	for settled, want := range map[bool]string{true: "", false: "the remote run has no plan JSON"} {
		var written strings.Builder
		err := (&planner{cli: &cli{}}).writePlanJSON(t.Context(), &plans.Plan{Origin: plans.FromText, Settled: settled}, &written)
		checkRefusal(t, settled, want, err)
		if (written.Len() > 0) != settled {
			t.Errorf("settled %t: got the JSON %q", settled, written.String())
		}
	}
}
