package workflowfile

import (
	"slices"
	"strings"
	"testing"
)

const (
	encryptedValue = "ENC[AES256_GCM,data:AA==,iv:AA==,tag:AA==,type:str]"
	forAge         = `{"a": "` + encryptedValue + `", "sops": {"age": [{"recipient": "age1example"}]}}`
	withVarFile    = "Terraform source: {path: app}, terraform: {backend: {}, variables: {}, observeOutputs: [], varFiles: [secret]}"
)

func TestJobsGetTheKeyOfASopsFile(t *testing.T) {
	t.Parallel()
	const module = "Terraform source: {path: app}, terraform: {backend: {}, variables: {}, observeOutputs: []"
	for name, test := range map[string]struct {
		unit, file string
		secrets    []string
		needsStep  bool
	}{
		"a var file":        {unit: withVarFile, file: forAge, secrets: []string{ageKey}},
		"a plain var file":  {unit: withVarFile, file: `{"recipient": "age1example"}`},
		"an unused file":    {unit: module + "}", file: forAge},
		"Terragrunt's file": {unit: module + ", terragrunt: {}}", file: forAge, secrets: []string{ageKey}},
		"fromSops, in dotenv": {unit: module + "}, secretEnv: {A: {fromSops: {file: secret}}}", secrets: []string{ageKey},
			file: "a=" + encryptedValue + "\nsops_age__list_0__map_recipient=age1example\nsops_mac=x\n"},
		"the Unit's own key": {unit: withVarFile + ", secretEnv: {SOPS_AGE_KEY: APP_KEY}", file: forAge, secrets: []string{"APP_KEY"}},
		"KMS beside age": {unit: withVarFile, needsStep: true,
			file: strings.Replace(forAge, `"age"`, `"kms": [{"arn": "arn:aws:kms:eu-west-1:1:key/a"}], "age"`, 1)},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := workflowFor(t, test.unit, "app/secret", test.file, "app/terragrunt.hcl", `inputs = jsondecode(sops_decrypt_file("secret"))`)
			if got := w.Needs["dev"].Secrets; !slices.Equal(test.secrets, got) {
				t.Errorf("want the secrets %q, got %q", test.secrets, got)
			}
			if setup := strings.Join(w.Setup(), "\n"); strings.Contains(setup, "SOPS file app/secret") != test.needsStep {
				t.Errorf("want a step for the key: %t, got:\n%s", test.needsStep, setup)
			}
		})
	}
}

func TestUpdateAddsTheAgeKeyUnlessTheTeamSuppliesIt(t *testing.T) {
	t.Parallel()
	without, _ := updated(t, workflowFor(t, withVarFile, "app/secret", "{}"), "")
	encrypted := workflowFor(t, withVarFile, "app/secret", forAge)
	with, _ := updated(t, encrypted, without)
	for _, job := range []string{checkJob, "deploy-dev"} {
		wantInJob(t, with, job, "secrets.SOPS_AGE_KEY")
	}
	if again, _ := updated(t, encrypted, with); again != with {
		t.Errorf("a second update has changed the file:\n%s", again)
	}
	own := edit(t, without, "\nenv:\n", "\nenv:\n  SOPS_AGE_KEY: ${{ secrets.OUR_KEY }}\n")
	if got, _ := updated(t, encrypted, own); got != own {
		t.Errorf("want the team's key to stay the only one, got:\n%s", got)
	}
}
