package terraform_test

import (
	"context"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/drivertest"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/backendtest"
)

const (
	freshState = `{"version": 4, "terraform_version": "1.0.0", "serial": 1, "lineage": "a", "outputs": {}, "resources": []}`
	usedState  = `{"version": 4, "terraform_version": "1.0.0", "serial": 2, "lineage": "a", "outputs": {}, "resources": [
		{"mode": "managed", "type": "terraform_data", "name": "old", "provider": "provider[\"terraform.io/builtin/terraform\"]",
		"instances": [{"schema_version": 0, "attributes": {"id": "1"}}]}]}`
	emptyStateWarning = "this plan uses an empty state"
)

// A bucketUnit is a Unit whose state is in a bucket, below the key or prefix "app". Its one resource stores the workspace.
type bucketUnit struct {
	backend, workspace string
	// objects is the content of the bucket.
	objects  map[string]string
	identity backendtest.Identity
	// module is added to the root module, and env to the job's variables.
	module string
	env    []string
}

// open returns the Unit, which is new, and a driver that runs tool with the identity.
func (b bucketUnit) open(t *testing.T, tool string) (*fixture, *terraform.Driver, driver.Unit) {
	t.Helper()
	bucket := backendtest.Start(t)
	for name, content := range b.objects {
		bucket.Put(name, content)
	}
	f := newFixture(t, map[string]string{"main.tf": fmt.Sprintf("terraform {\nbackend %q {\n%s}\n}\n", b.backend, backendtest.Arguments(b.backend)) +
		"resource \"terraform_data\" \"a\" { input = \"in ${terraform.workspace}\" }\n" + b.module})
	settings := map[string]string{"s3": "backend: {key: app}", "gcs": "backend: {prefix: app}"}[b.backend]
	if b.workspace != "" {
		settings += ", workspace: " + b.workspace
	}
	u := f.with("{" + settings + ", variables: {}, observeOutputs: []}")
	u.Mode.New = true
	return f, newDriver(t, func(o *terraform.Options) {
		o.Tool = tool
		o.Env = slices.Concat(o.Env, bucket.Env(b.identity), b.env)
	}), u
}

// inBothTools runs a test for each row. Below the level full, the rows alternate between the tools.
func inBothTools[Row any](t *testing.T, rows map[string]Row, test func(t *testing.T, tool string, row Row)) {
	hosttest.Long(t)
	tools := []string{newTerraform(t), needProgram(t, "tofu")}
	for i, name := range slices.Sorted(maps.Keys(rows)) {
		for j := range hosttest.Sized(t, 1, 1, len(tools)) {
			tool := tools[(i+j)%len(tools)]
			t.Run(name+"/"+filepath.Base(tool), func(t *testing.T) {
				t.Parallel()
				test(t, tool, rows[name])
			})
		}
	}
}

// A proposalKeeper accepts a plan, and keeps it.
type proposalKeeper struct {
	drivertest.NoLosses
	driver.Proposal
}

func (k *proposalKeeper) Review(_ context.Context, p driver.Proposal) error {
	k.Proposal = p
	return nil
}

func TestOnlyAMissingStateOfANewUnitIsReplaced(t *testing.T) {
	t.Parallel()
	type row struct {
		bucketUnit
		deployed bool
		// The plan either uses an empty state, or destroys the resource of usedState, or fails with this text.
		empty bool
		fails string
	}
	const reader, getter = backendtest.Reader, backendtest.Getter
	const otherState = "data \"terraform_remote_state\" \"other\" {\nbackend = \"gcs\"\nconfig = { bucket = \"states\", prefix = \"other\" }\n}\n"
	inBothTools(t, map[string]row{
		"a workspace beside others": {empty: true, bucketUnit: bucketUnit{backend: "gcs", workspace: "prod", identity: reader,
			objects: map[string]string{"app/dev.tfstate": usedState}}},
		"backend settings from the job": {empty: true, bucketUnit: bucketUnit{backend: "s3", workspace: "prod", identity: reader,
			env:     []string{`TF_CLI_ARGS_init=-backend-config="workspace_key_prefix=all stages" -reconfigure -backend-config max_retries=1`},
			objects: map[string]string{"env:/prod/app": usedState}}},
		"only the default workspace is missing": {bucketUnit: bucketUnit{backend: "gcs", workspace: "prod", identity: reader,
			objects: map[string]string{"app/prod.tfstate": usedState}}},
		"the state of a data source is missing": {fails: "a state does not exist", bucketUnit: bucketUnit{backend: "gcs", workspace: "prod",
			identity: reader, module: otherState, objects: map[string]string{"app/default.tfstate": freshState, "app/prod.tfstate": usedState}}},
		"the Unit was deployed": {deployed: true, bucketUnit: bucketUnit{backend: "gcs", identity: reader},
			fails: "a state does not exist, and the identity lacks the permission storage.objects.create to create it"},
		"an existing workspace cannot be listed": {bucketUnit: bucketUnit{backend: "s3", workspace: "prod", identity: getter,
			objects: map[string]string{"app": freshState, "env:/prod/app": usedState}},
			fails: "the workspace prod exists, but the backend does not list it; the identity lacks the permission s3:ListBucket"},
		"a missing workspace cannot be listed": {bucketUnit: bucketUnit{backend: "s3", workspace: "prod", identity: getter,
			objects: map[string]string{"app": freshState}},
			fails: "either the workspace does not exist and the identity lacks the permission s3:PutObject to create it, " +
				"or it exists and the identity lacks the permission s3:ListBucket"},
	}, func(t *testing.T, tool string, row row) {
		f, d, u := row.open(t, tool)
		u.Mode.New = !row.deployed
		var claimed string
		drivertest.Wire(&u, drivertest.Stubs{Claim: func(c driver.Claim) error { claimed = c.Shown; return nil }})
		reviewed := &proposalKeeper{}
		u.Reviewer = reviewed
		plan, err := d.Plan(t.Context(), u)
		if row.fails != "" {
			if err == nil || !strings.Contains(err.Error(), row.fails) {
				t.Fatalf("want an error with %q, got %v\n%s", row.fails, err, f.Log)
			}
			return
		}
		if err != nil {
			t.Fatalf("%v\n%s", err, f.Log)
		}
		warned := strings.Contains(strings.Join(plan.Warnings, "\n"), emptyStateWarning)
		if usedReal := plan.Changes.Destroy == 1; warned != row.empty || usedReal == row.empty {
			t.Errorf("want an empty state: %t, got the plan %q with the warnings %q", row.empty, plan.Changes, plan.Warnings)
		}
		if !strings.Contains(plan.Text, `"in prod"`) || plan.Inexact != "" {
			t.Errorf("want an exact plan in the workspace prod, got %q:\n%s", plan.Inexact, plan.Text)
		}
		if reviewed.EmptyState != row.empty { // the rules for existing resources depend on it
			t.Errorf("want the review to see an empty state: %t, got %t", row.empty, reviewed.EmptyState)
		}
		if !strings.HasPrefix(claimed, "the "+row.backend+" state with bucket states") || !strings.HasSuffix(claimed, "workspace prod") {
			t.Errorf("want a claim on the real state, got %q", claimed)
		}
	})
}

// The plan leaves nothing behind that would lead the deployment to the empty state, even in a shared data directory.
func TestDeploymentAfterAPlanWithAnEmptyState(t *testing.T) {
	hosttest.Long(t)
	t.Parallel()
	shared := "TF_DATA_DIR=" + t.TempDir()
	f, d, u := bucketUnit{backend: "gcs", identity: backendtest.Reader, env: []string{shared}}.open(t, newTerraform(t))
	plan, err := d.PlanTeardown(t.Context(), u)
	if err != nil || plan.Changes.Any() || !strings.Contains(strings.Join(plan.Warnings, "\n"), emptyStateWarning) {
		t.Fatalf("want an empty teardown with a warning, got %q, %q, %v", plan.Changes, plan.Warnings, err)
	}
	if files, err := os.ReadDir(f.Module); err != nil || slices.ContainsFunc(files, func(e os.DirEntry) bool { return strings.Contains(e.Name(), "override") }) {
		t.Errorf("want no override file, got %v, %v", files, err)
	}

	bucket := backendtest.Start(t)
	d = newDriver(t, func(o *terraform.Options) {
		o.Tool = newTerraform(t)
		o.Env = slices.Concat(o.Env, bucket.Env(backendtest.Deployer), []string{shared})
	})
	u.Mode.New = false
	if _, err := d.Reconcile(t.Context(), u); err != nil {
		t.Fatal(err)
	}
	if state := bucket.Object("app/default.tfstate"); !strings.Contains(state, "in default") {
		t.Errorf("want the resource in the bucket, got %q", state)
	}
}

func TestRefusalsOfBackendsAreNamed(t *testing.T) {
	t.Parallel()
	type row struct {
		bucketUnit
		fix string
	}
	// OpenTofu never stops asking gcs for a refused lock, so that row is in TestExplain.
	inBothTools(t, map[string]row{
		"lock on s3":     {bucketUnit{backend: "s3", identity: backendtest.Reader}, "the identity lacks the permission s3:PutObject to lock the state"},
		"listing on gcs": {bucketUnit{backend: "gcs", identity: backendtest.Getter}, "the identity lacks the permission storage.objects.list:"},
		"expired on s3":  {bucketUnit{backend: "s3", identity: backendtest.Expired}, "the login has expired:"},
		"expired on gcs": {bucketUnit{backend: "gcs", identity: backendtest.Expired}, "the login has expired or is invalid:"},
	}, func(t *testing.T, tool string, row row) {
		_, d, u := row.open(t, tool)
		u.Mode.New = false
		_, err := d.Reconcile(t.Context(), u)
		if got := driverError(t, err).Fix; !strings.HasPrefix(got, row.fix) {
			t.Errorf("want a remedy that begins with %q, got %v", row.fix, err)
		}
	})
}

func TestDriftCheckAlwaysRefreshes(t *testing.T) {
	hosttest.Long(t)
	t.Parallel()
	f, d, u := bucketUnit{backend: "s3", identity: backendtest.Reader, objects: map[string]string{"app": usedState},
		env: []string{"TF_CLI_ARGS_plan=-refresh=false -lock=true"}}.open(t, newTerraform(t))
	u.Mode.New = false
	if drift, err := d.Verify(t.Context(), u); err != nil || !drift.Drifted {
		t.Fatalf("want drift, got %t, %v", drift.Drifted, err)
	}
	if !strings.Contains(f.Log.String(), "terraform_data.old: Refreshing state") {
		t.Errorf("want a refresh, got:\n%s", f.Log)
	}
}
