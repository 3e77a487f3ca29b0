package kube

import (
	"context"
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"

	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
)

// TestChangesInCombination plays random histories of two Units. Each has pull requests with several edits, perhaps an edit by hand, and
// then a revert or a rollback. It requires that:
//
//   - A plan is green exactly if its merge deploys. Only a page that names a real gap is excused.
//   - The read-only plan reviews its deployment, and both plans name each object that is deleted or replaced.
//   - A merge fails only for a mistake, an immutable field or a conflict.
//   - After a merge or a rollback, the live objects are those of a new installation, and nothing has drifted or is left to deploy.
//
// Replicas that the autoscaler of another Unit leaves over may be drift.
//
// A history's number is its seed, so -run TestChangesInCombination/^7$ repeats one.
func TestChangesInCombination(t *testing.T) {
	t.Parallel()
	for seed := range hosttest.Sized(t, 1, 10, 200) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			s := newStorefront(t, seed)
			first := firstEdition(s.random)
			installed := s.install(first)
			revision := s.desiredRevision()
			if s.random.IntN(4) == 0 {
				s.editByHand()
			}
			var all []turn
			for current, deployed := first, true; deployed && len(all) < 5; {
				turns := current.drawTurns(s.random)
				all = append(all, turns...)
				current = current.turned(turns)
				deployed = s.merge(current, turns)
			}
			if s.random.IntN(3) > 0 {
				s.restore(revision, first, installed, all)
				return
			}
			for i := range all {
				all[i].to = first[all[i].name]
			}
			s.merge(first, all)
		})
	}
}

// A storefront is the repository of one history.
type storefront struct {
	*repository
	// reader has the manual's role for plans, and twin an empty namespace.
	reader *repository
	twin   *cluster
	random *rand.Rand

	layouts map[string]string // by Unit
	// hasProducer is set if the charts read their tag from another Unit. takesOwnership is set from the first structural edit on.
	hasProducer, recreates, takesOwnership bool
	// byHand has the differences that the edit by hand has made.
	byHand map[string]string
	// tolerated are the beginnings of further differences. See tolerateLimits.
	tolerated []string
	// log has the output of the commands of the current step.
	log string
}

func newStorefront(t *testing.T, seed int) *storefront {
	r, random := newRepository(t), rand.New(rand.NewPCG(uint64(seed), 1))
	all := []string{asRelease, asHelm3, asChart, asKustomization, asPlain}
	s := &storefront{repository: r, reader: r.asGroup("NS-plan"), twin: connect(t), random: random,
		layouts: map[string]string{"app": all[seed%len(all)], "extra": draw(random, all)}, hasProducer: random.IntN(3) == 0, recreates: random.IntN(3) == 0}
	s.grantPlanRoles("NS")
	s.releaseClaims()
	t.Cleanup(func() { // the cluster has addresses for only 250 Services
		check(t, s.resource(coreServices).DeleteCollection(context.WithoutCancel(t.Context()), metav1.DeleteOptions{}, metav1.ListOptions{}))
	})
	t.Logf("layouts %v, producer %t, recreate %t", s.layouts, s.hasProducer, s.recreates)
	return s
}

func (s *storefront) fail(format string, args ...any) {
	s.t.Helper()
	s.t.Fatalf("%s\n%s", fmt.Sprintf(format, args...), s.log)
}

// attempt runs a command in the environment, and reports whether it has succeeded.
func (s *storefront) attempt(as *repository, args ...string) (output string, ok bool) {
	output, code := as.execute(nil, append(args, "--environment", "dev")...)
	s.log += fmt.Sprintf("\n$ gitopsctr %s (exit code %d)\n%s", strings.Join(args, " "), code, output)
	return output, code == 0
}

var convergeHead = []string{"converge", "--source-revision", "HEAD", "--yes", "--fail-on", "waiting"}

// install deploys the first edition, and returns the objects that it should have.
func (s *storefront) install(e edition) snapshot {
	s.t.Logf("install %v", e)
	s.writeEdition(e)
	for _, unit := range storefrontUnits {
		if s.layouts[unit] == asHelm3 {
			s.helm("install", unit, filepath.Join(s.dir, unit), "--server-side=false", "--set", "tag="+e["tag"])
		}
	}
	s.push()
	if _, ok := s.attempt(s.repository, convergeHead...); !ok {
		s.fail("the first deployment fails")
	}
	wanted := s.installation(e)
	s.checkObjects(e, wanted)
	return wanted
}

// A handEdit is a strategic merge patch of a part. CONTAINER stands for the name of the first container.
type handEdit struct {
	kind        schema.GroupVersionResource
	part, patch string
	isDrift     bool
}

var handEdits = []handEdit{
	{deployments, "web", `{"spec": {"template": {"spec": {"containers": [{"name": "CONTAINER", "image": "example.test/web:hotfix"}]}}}}`, true},
	{deployments, "web", `{"spec": {"template": {"metadata": {"annotations": {"kubectl.kubernetes.io/restartedAt": "2020-01-01T00:00:00Z"}}}}}`, false},
	{coreServices, "front", `{"spec": {"selector": {"app": "maintenance"}}}`, true},
}

// editByHand patches an object, and requires that a drift check reports that exactly if the manifest has the field.
func (s *storefront) editByHand() {
	edit, before := draw(s.random, handEdits), s.observe()
	container := fieldsOf(before["Deployment web"].Object, "", map[string]any{})["/spec/template/spec/containers/0/name"]
	patch := strings.Replace(edit.patch, "CONTAINER", fmt.Sprint(container), 1)
	s.t.Logf("edit %s by hand: %s", edit.part, patch)
	check(s.t, second(s.resource(edit.kind).Patch(s.t.Context(), edit.part, types.StrategicMergePatchType, []byte(patch),
		metav1.PatchOptions{FieldManager: "kubectl-patch"})))
	s.byHand = s.observe().differences(before)
	if _, clean := s.attempt(draw(s.random, []*repository{s.repository, s.reader}), "verify"); clean == edit.isDrift {
		s.fail("want drift to be %t", edit.isDrift)
	}
}

// A planCheck is the plan of a pull request.
type planCheck struct {
	output, page, file string
	green              bool
}

func (s *storefront) planAs(planner *repository) planCheck {
	p := planCheck{file: s.planFile()}
	p.output, p.green = s.attempt(planner, "plan", "--source-revision", "HEAD", "--out", p.file, "--markdown", p.file+".md")
	page, err := os.ReadFile(p.file + ".md")
	check(s.t, err)
	p.page = string(page)
	return p
}

// merge plans and deploys a pull request, and reports whether the deployment has succeeded.
func (s *storefront) merge(e edition, turns []turn) bool {
	s.t.Logf("merge %v", turns)
	s.log = ""
	s.takesOwnership = s.takesOwnership || slices.ContainsFunc(turns, turn.isStructural)
	s.writeEdition(e)
	s.push()
	before := s.observe()
	full, readOnly := s.planAs(s.repository), s.planAs(s.reader)
	converge := convergeHead
	if readOnly.green {
		converge = slices.Concat(converge, []string{"--reviewed", readOnly.file})
	}
	output, deployed := s.attempt(s.repository, converge...)
	if code := approvalCode.FindStringSubmatch(output); code != nil && s.leavesHelm3(before, e) {
		output, deployed = s.attempt(s.repository, slices.Concat(converge, []string{"--approve", code[1]})...)
	}
	s.tolerateLimits(e, turns, before, deployed)
	if !deployed {
		s.checkFailure(output, turns)
		s.checkAdmissions(full, readOnly, turns, before)
		return false
	}
	if !full.green || !readOnly.green {
		s.fail("a plan is red, and its merge deploys")
	}
	s.checkLosses(before, full)
	s.checkLosses(before, readOnly)
	s.followAdvice(output)
	s.repairReplicas(e, before)
	s.checkObjects(e, s.installation(e))
	s.checkSettled(convergeHead...)
	return true
}

// tolerateLimits records the differences that the known limits of moves may leave:
//
//   - A release forgets an object that it leaves to another Unit, even if that Unit then fails to deploy it.
//   - If a Unit fails to deploy the move of its hook, the revert leaves its chart unchanged, and so does not run that hook again.
func (s *storefront) tolerateLimits(e edition, turns []turn, before snapshot, deployed bool) {
	for _, t := range turns {
		if t.name != t.part+".home" {
			continue
		}
		for name, o := range before {
			if o.GetLabels()[partLabel] != t.part {
				continue
			}
			if _, ofRelease := o.GetAnnotations()["meta.helm.sh/release-name"]; ofRelease && !deployed && e[t.name] != "" {
				s.tolerated = append(s.tolerated, name+": is left behind")
			}
			if isHookObject(o) && !deployed {
				s.tolerated = append(s.tolerated, name+" /")
			}
		}
	}
}

// followAdvice runs the reapply that a deployment advises for an object whose Unit had nothing to deploy.
func (s *storefront) followAdvice(output string) {
	for _, advice := range restoringCommand.FindAllStringSubmatch(output, -1) {
		if _, ok := s.attempt(s.repository, "reconcile", "--unit", advice[1], "--reapply", "--yes"); !ok {
			s.fail("the advised reapply fails")
		}
	}
}

// repairReplicas reapplies a workload that has drifted, because the other Unit had not yet deleted its autoscaler when it was deployed.
func (s *storefront) repairReplicas(e edition, before snapshot) {
	hasLostAutoscaler := before["HorizontalPodAutoscaler scaler"] != nil && !e.isAutoscaled()
	if !hasLostAutoscaler || e["web.home"] != "extra" {
		return
	}
	if output, clean := s.attempt(s.repository, "verify"); clean || !strings.Contains(output, "replicas") {
		return
	}
	if _, ok := s.attempt(s.repository, "reconcile", "--unit", "extra", "--reapply", "--yes"); !ok {
		s.fail("the repair of the replicas fails")
	}
}

// leavesHelm3 reports whether an edition moves an object out of a release of Helm 3. A read-only plan cannot tell the fields of that
// release from defaults, so their removal needs an approval.
func (s *storefront) leavesHelm3(before snapshot, e edition) bool {
	for _, o := range before {
		release, home := o.GetAnnotations()["meta.helm.sh/release-name"], e[o.GetLabels()[partLabel]+".home"]
		if s.layouts[release] == asHelm3 && home != "" && home != release {
			return true
		}
	}
	return false
}

var (
	keptForGit       = regexp.MustCompile(`(\w+) \S+/(\S+) stays, since Unit \S+ declares it`)
	restoringCommand = regexp.MustCompile(`to restore it, run gitopsctr reconcile --environment dev --unit (\S+) --reapply`)
	approvalCode     = regexp.MustCompile(`set to\s+(\S+:[0-9a-f]{16})`)
	refusesChange    = regexp.MustCompile(`immutable|updates to statefulset spec|can not be less than`)
	admitsGap        = regexp.MustCompile(`will probably fail|may fail|not checked|cannot be planned`)
)

// checkFailure requires that a failed deployment has a cause in the history.
func (s *storefront) checkFailure(output string, turns []turn) {
	switch {
	case strings.Contains(output, "blocked:"):
		s.fail("the deployment is blocked, although its plan was reviewed")
	case slices.ContainsFunc(turns, turn.isMistake):
	case slices.ContainsFunc(turns, func(t turn) bool { return t.immutable }) && refusesChange.MatchString(output):
	case len(s.byHand) > 0 && strings.Contains(output, `belongs to "kubectl-patch"`):
	case s.hasProducer && strings.Contains(output, `belongs to "gitopsctr-dev-`) && slices.ContainsFunc(turns, func(t turn) bool { return t.name == "tag" }):
		// A Unit that waits for its producer still has the objects that leave it, so their new Unit may run too early.
	default:
		s.fail("the deployment of valid changes fails")
	}
}

// checkAdmissions requires that the plans of a failed deployment were red, or named their gap. With dry runs, only the next value of a
// producer and the work of an edited hook are gaps.
func (s *storefront) checkAdmissions(full, readOnly planCheck, turns []turn, before snapshot) {
	isGap := func(t turn) bool {
		wasHook := func(o *unstructured.Unstructured) bool { return o.GetLabels()[partLabel] == t.part && isHookObject(o) }
		return (t.name == "tag" && s.hasProducer) || t.to == hookRole || slices.ContainsFunc(slices.Collect(maps.Values(before)), wasHook)
	}
	if full.green && (!slices.ContainsFunc(turns, isGap) || !admitsGap.MatchString(full.page)) {
		s.fail("the plan is green, and its merge fails")
	}
	if readOnly.green && !strings.Contains(readOnly.page, "not validated") && !admitsGap.MatchString(readOnly.page) {
		s.fail("the read-only plan is green and names no gap, and its merge fails")
	}
}

// checkLosses requires that a plan has announced exactly the objects that are gone or were created again. A hook runs again in any case.
func (s *storefront) checkLosses(before snapshot, p planCheck) {
	after := s.observe()
	for name, o := range before {
		title := "# " + o.GetKind() + " " + s.namespace + "/" + o.GetName() + ": "
		isAnnounced := strings.Contains(p.output, title+"destroy") || strings.Contains(p.output, title+"replace")
		runsAgain := strings.Contains(p.output, title+"create (pre-upgrade hook")
		isLost := after[name] == nil || after[name].GetUID() != o.GetUID()
		if isLost != isAnnounced && !runsAgain {
			s.fail("%s: the plan announces its loss: %t, but it is lost: %t", name, isAnnounced, isLost)
		}
	}
}

// checkObjects compares the live objects with the wanted ones, apart from the edit by hand and autoscaled replicas.
func (s *storefront) checkObjects(e edition, wanted snapshot) {
	var wrong []string
	for field, difference := range s.observe().differences(wanted) {
		isAutoscaled := e.isAutoscaled() && strings.HasPrefix(field, "Deployment") && strings.HasSuffix(field, " /spec/replicas")
		isTolerated := slices.ContainsFunc(s.tolerated, func(start string) bool { return strings.HasPrefix(field+": "+difference, start) })
		if s.byHand[field] == "" && !isAutoscaled && !isTolerated {
			wrong = append(wrong, field+": "+difference)
		}
	}
	if len(wrong) > 0 {
		slices.Sort(wrong)
		s.fail("the live objects differ from a new installation:\n%s", strings.Join(wrong, "\n"))
	}
}

// checkSettled requires that a second converge has nothing to do, and that nothing has drifted.
func (s *storefront) checkSettled(converge ...string) {
	if output, ok := s.attempt(s.repository, converge...); !ok || !strings.Contains(output, "no drivers ran") {
		s.fail("a second converge has more to deploy")
	}
	if len(s.byHand) > 0 {
		return
	}
	if _, clean := s.attempt(draw(s.random, []*repository{s.repository, s.reader}), "verify"); !clean {
		s.fail("there is drift right after a deployment")
	}
}

// restore rolls back to the desired commit of the first edition. turns are all edits since then.
func (s *storefront) restore(revision string, first edition, installed snapshot, turns []turn) {
	s.t.Log("roll back")
	s.log = ""
	output, ok := s.attempt(s.repository, "rollback", "--to-desired-revision", revision, "--reason", "broken", "--converge", "--yes")
	if !ok {
		s.checkFailure(output, slices.DeleteFunc(turns, turn.isMistake))
		return
	}
	s.followAdvice(output)
	for _, kept := range keptForGit.FindAllStringSubmatch(output, -1) { // the source branch still has the move
		s.tolerated = append(s.tolerated, kept[1]+" "+kept[2]+": is left behind")
	}
	live := s.observe()
	for name, o := range installed {
		if isHookObject(o) && o.GetKind() != "ConfigMap" && o.GetKind() != "Secret" { // a rollback runs no other upgrade hooks
			installed[name] = live[name]
		}
	}
	maps.DeleteFunc(installed, func(_ string, o *unstructured.Unstructured) bool { return o == nil })
	s.checkObjects(first, installed)
	s.checkSettled("converge", "--authored=false", "--yes")
}
