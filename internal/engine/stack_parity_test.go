package engine

import (
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
	"github.com/gitopsctr/gitopsctr/internal/engine/converge"
	"github.com/gitopsctr/gitopsctr/internal/engine/hold"
	"github.com/gitopsctr/gitopsctr/internal/engine/operation"
	"github.com/gitopsctr/gitopsctr/internal/git/gittest"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// The same history deploys the same Units with the same files and values, whether the services are declared or Stacks.
func TestStacksBehaveAsDirectUnits(t *testing.T) {
	t.Parallel()
	seeds := hosttest.Sized[uint64](t, 1, 3, 3)
	for seed := range seeds {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			t.Parallel()
			direct, stacks := playHistory(t, seed, "-"), playHistory(t, seed, "/")
			if diff := cmp.Diff(direct, stacks); diff != "" {
				t.Errorf("history (-direct +stacks):\n%s", diff)
			}
			t.Log(strings.Join(direct, "\n"))
		})
	}
}

// A fleet is a site of services with the Units db, api and job; api reads from db. With the separator "/", the services are Stacks.
type fleet struct {
	*site
	separator string
	// values are those of each service's db. shared is that of all jobs.
	values []string
	shared string
	// log has a line for each converge, with its result and runs.
	log []string
}

var fleetUnits = []string{"db", "api", "job"}

// playHistory makes each kind of change once, in a random order and to random Units. It returns the log and the live values.
func playHistory(t *testing.T, seed uint64, separator string) []string {
	r := rand.New(rand.NewPCG(seed, 47))
	f := &fleet{site: newSite(t), separator: separator, shared: "first"}
	if err := os.RemoveAll(filepath.Join(f.clone, "deployment/environments/dev/units")); err != nil {
		t.Fatal(err)
	}
	f.addService()
	f.addService()
	first := f.deploy("start")
	edit := func(service int) { f.source(service, fleetUnits[r.IntN(3)], fmt.Sprint(r.Int())) }
	only := func(service int) func(*converge.Request) {
		unit := f.name(service, fleetUnits[r.IntN(3)])
		return func(c *converge.Request) { c.Units, c.WithoutDependencies = []string{unit}, true }
	}
	desiredOnly := func(c *converge.Request) { c.Authored, c.SourceRevision = false, "" }
	changes := []func(service int){
		edit,
		func(service int) { f.values[service] = fmt.Sprint("v", r.Int()) },
		func(int) { f.shared = fmt.Sprint("v", r.Int()) },
		func(int) { f.addService() },
		func(int) { gittest.Write(t, filepath.Join(f.clone, "README"), "unrelated") },
		func(service int) {
			edit(1 - service)
			for _, unit := range fleetUnits {
				f.source(service, unit, "hotfix")
			}
			f.deploy("hotfix", only(service))
		},
		func(service int) {
			f.values[service], f.shared = "bad", "bad"
			edit(service)
			f.deploy("bad release")
			f.mustRollback(first, f.name(service, "db"), f.name(service, "job"))
			f.deploy("rollback", desiredOnly)
			f.source(1-service, "job", "during the hold")
			f.deploy("held")
			f.deploy("other service", func(c *converge.Request) { c.Units = []string{f.name(1-service, "job")} })
			if _, err := f.engine().LiftHold(t.Context(), hold.Request{Target: environment.Target{Environment: "dev"}}); err != nil {
				t.Fatal(err)
			}
			f.deploy("lifted", desiredOnly)
		},
	}
	for _, i := range r.Perm(len(changes)) {
		changes[i](r.IntN(2))
		if out := f.deploy(fmt.Sprint("change ", i)); out.Run.Result != report.RunClean {
			t.Fatalf("want a clean environment after:\n%s", strings.Join(f.log, "\n"))
		}
	}
	for name, value := range f.live {
		f.log = append(f.log, "live "+strings.ReplaceAll(name, "/", "-")+" "+value)
	}
	slices.Sort(f.log[len(f.log)-len(f.live):])
	return f.log
}

func (f *fleet) name(service int, unit string) string {
	return fmt.Sprint("s", service, f.separator, unit)
}

func (f *fleet) addService() {
	for _, unit := range fleetUnits {
		f.source(len(f.values), unit, "first")
	}
	f.values = append(f.values, "first")
}

func (f *fleet) source(service int, unit, comment string) {
	gittest.Write(f.t, filepath.Join(f.clone, fmt.Sprintf("services/s%d/%s/main.tf", service, unit)),
		"# "+comment+"\nvariable \"value\" {}\noutput \"url\" { value = var.value }\n")
}

func (f *fleet) writeDocuments() {
	const head = "apiVersion: unit.gitopsctr.io/v1, kind: Terraform, "
	spec := func(service, unit, value string) string {
		return "spec: " + strings.Replace(siteSpec(value), "module", `"services/`+service+"/"+unit+`"`, 1)
	}
	if f.separator == "/" {
		var units []string
		for i, value := range []string{`"${{ parameters.own }}"`, outputOf("db"), f.shared} {
			units = append(units, fleetUnits[i]+": {"+head+spec("${{ stack }}", fleetUnits[i], value)+"}")
		}
		f.file("stack-templates/service.yaml", "{apiVersion: gitopsctr.io/v1, kind: StackTemplate, metadata: {name: service}, "+
			"spec: {interpolate: true, parameters: [{name: own, type: string}], unitTemplates: {"+strings.Join(units, ", ")+"}}}")
	}
	var declared resource.ServiceUnits
	for n, own := range f.values {
		service := fmt.Sprint("s", n)
		if f.separator == "/" {
			f.file("stacks/"+service+".yaml", "{apiVersion: gitopsctr.io/v1, kind: Stack, metadata: {name: "+service+"}, "+
				"spec: {template: service, parameters: {own: "+own+"}}}")
			continue
		}
		for i, value := range []string{own, outputOf(f.name(n, "db")), f.shared} {
			name := f.name(n, fleetUnits[i])
			f.file("units/"+name+".yaml", "{"+head+"metadata: {name: "+name+"}, "+spec(service, fleetUnits[i], value)+"}")
			declared = declared.With(service, name)
		}
	}
	f.file("environment.yaml", "{apiVersion: gitopsctr.io/v1, kind: Environment, metadata: {name: dev}, spec: {policy: {"+declared.Line()+"}}}")
}

// deploy converges, and logs the result with the files and the value of each run.
func (f *fleet) deploy(step string, options ...func(*converge.Request)) operation.Outcome {
	f.writeDocuments()
	f.push()
	r := converge.Request{ApplyRequest: f.request("HEAD")}
	for _, option := range options {
		option(&r)
	}
	f.runs = nil
	out, err := f.engine().Converge(f.t.Context(), r)
	if err != nil {
		f.t.Fatalf("%s: %v, after:\n%s", step, err, strings.Join(f.log, "\n"))
	}
	var runs []string
	for _, u := range f.runs {
		source := u.Spec.Get("source")
		files := gittest.Run(f.t, f.clone, "rev-parse", source.Get("revision").Str()+":"+source.Get("path").Str())
		runs = append(runs, fmt.Sprintf("%s %.7s %s", strings.ReplaceAll(u.QualifiedName, "/", "-"), files,
			u.Spec.Path("terraform", "variables", "value").Str()))
	}
	slices.Sort(runs)
	f.log = append(f.log, fmt.Sprintf("%s: %s: %s", step, out.Run.Result, strings.Join(runs, ", ")))
	return out
}
