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
	"sync/atomic"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"

	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
)

// TestChangesInCombination plays random histories of two Units. Each has pull requests with several edits, perhaps an edit by hand, and
// then a fix, a revert, a rollback or a teardown. Its [features] add failed requests, moves, pods, patches and crashes. It requires that:
//
//   - A plan is green exactly if its merge deploys. Only a crash, and a page that names a real gap, are excused.
//   - The read-only plan reviews its deployment, and both plans name each object that is deleted or replaced.
//   - A merge fails only for a mistake, an immutable field, a conflict or a crash. After a failed request, that holds for its re-run.
//   - After a green run, the live objects are those of a new installation, and nothing has drifted or is left to deploy.
//   - An object that is wanted before and after a run keeps its UID, in whichever Unit it is.
//   - After a crash with rollbackOnFailure, the previous objects run.
//
// Replicas that the autoscaler of another Unit leaves over may be drift.
//
// A history's number is its seed, so GITOPSCTR_TESTS=full and -run TestChangesInCombination/^7$ repeat one.
func TestChangesInCombination(t *testing.T) {
	t.Parallel()
	every := make([]int, 200)
	for seed := range every {
		every[seed] = seed
	}
	played := newCoverage(t)
	for _, seed := range hosttest.Sized(t, historyDeck[:1], historyDeck, every) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			s := newStorefront(t, seed)
			s.play()
			t.Logf("played %q", slices.Sorted(maps.Keys(s.played)))
			played.add(seed, s.played)
		})
	}
}

// A storefront is the repository of one history.
type storefront struct {
	*repository
	features
	// reader has the manual's role for plans, and twin an empty namespace.
	reader *repository
	twin   *cluster
	random *rand.Rand
	// fault is the request that is to fail, if any.
	fault atomic.Pointer[failedRequest]

	// takesOwnership is set from the first structural edit on.
	takesOwnership bool
	// isUndone is set if rollbackOnFailure has undone the last pull request.
	isUndone bool
	// deployed are the editions that have been deployed, oldest first.
	deployed []checkpoint
	// byHand has the differences that the edit by hand has made.
	byHand map[string]string
	// tolerated are the beginnings of further differences. See tolerateLimits.
	tolerated []string
	// log has the output of the commands of the current step.
	log string
	// played has the situations that have occurred.
	played map[situation]bool
}

// A checkpoint is an edition that has been deployed, with its desired commit and the objects of a new installation.
type checkpoint struct {
	edition
	revision string
	objects  snapshot
	// since are the edits of all later pull requests.
	since []turn
}

func newStorefront(t *testing.T, seed int) *storefront {
	random := rand.New(rand.NewPCG(uint64(seed), 1))
	s := &storefront{repository: newRepository(t), twin: connect(t), random: random, features: drawFeatures(random, seed), played: map[situation]bool{}}
	s.grantPlanRoles("NS")
	if s.failsRequests {
		s.kubeconfig = s.behind(s.injectFaults)
	}
	s.reader = s.asGroup("NS-plan")
	s.releaseClaims()
	s.runNode()
	s.setPolicy("destroy: allow, rollout: {stableSeconds: 0, restarts: 1}") // TestDataSurvivesOrIsApproved has the approvals
	if s.waits {
		s.bindClaims()
		s.restartBrokenPods()
	}
	t.Cleanup(func() { // the cluster has addresses for only 250 Services
		check(t, s.resource(coreServices).DeleteCollection(context.WithoutCancel(t.Context()), metav1.DeleteOptions{}, metav1.ListOptions{}))
	})
	t.Logf("%+v", s.features)
	return s
}

// play draws and plays the history. Its pull requests end with the first that fails.
func (s *storefront) play() {
	e := s.drawFirstEdition()
	s.install(e)
	if s.random.IntN(4) == 0 {
		s.editByHand()
	}
	deployed := true
	for i := 0; deployed && i < s.pullRequests(); i++ {
		turns := s.drawPullRequest(e, i)
		e = e.turned(turns)
		deployed = s.merge(e, turns)
	}
	s.end(e, deployed)
}

// last returns the edition that was deployed last.
func (s *storefront) last() checkpoint { return s.deployed[len(s.deployed)-1] }

// accept checks the live objects after the green deployment of an edition, and records it.
func (s *storefront) accept(e edition) {
	wanted := s.installation(e)
	s.checkObjects(e, s.observe(), wanted)
	s.checkPods(wanted)
	s.deployed = append(s.deployed, checkpoint{edition: e, revision: s.desiredRevision(), objects: wanted})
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

// install deploys the first edition.
func (s *storefront) install(e edition) {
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
	s.accept(e)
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
	for i := range s.deployed {
		s.deployed[i].since = append(s.deployed[i].since, turns...)
	}
	previous, before, podsBefore := s.last(), s.observe(), s.uids(pods)
	full, readOnly := s.planAs(s.repository), s.planAs(s.reader)
	converge := convergeHead
	if readOnly.green {
		converge = slices.Concat(converge, []string{"--reviewed", readOnly.file})
	}
	runs := s.attemptWithFault(faultInDeployment, partsOf(turns), converge...)
	if s.leavesHelm3(before, e) || s.retypesEditedService(turns) {
		runs = s.approveValues(runs)
	}
	crashes := slices.ContainsFunc(turns, turn.isCrash)
	if !crashes {
		runs = s.replaceBrokenPod(runs)
	}
	s.tolerateLimits(e, turns, before, runs.ok)
	switch {
	case crashes && !s.conflicts(runs.output, turns):
		s.checkCrash(e, turns, before, runs)
		return false
	case !runs.ok:
		s.checkFailure(runs.output, turns)
		s.checkAdmissions(full, readOnly, turns, before)
		return false
	}
	if !full.green || !readOnly.green {
		s.fail("a plan is red, and its merge deploys")
	}
	s.checkLosses(before, full)
	s.checkLosses(before, readOnly)
	s.followAdvice(runs.all)
	s.repairReplicas(e, before)
	s.accept(e)
	s.checkIdentities(before, previous.objects, s.last().objects, previous.since)
	s.checkOutdatedPods(previous.edition, e, podsBefore, runs.all)
	s.checkSettled(convergeHead...)
	s.notePatches(previous.edition, e)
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
			if partOf(o) != t.part {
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
	hasLostAutoscaler := before["HorizontalPodAutoscaler scaler"] != nil && (!e.isAutoscaled() || s.layouts["app"] == "")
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
		release, home := o.GetAnnotations()["meta.helm.sh/release-name"], e[partOf(o)+".home"]
		if s.layouts[release] == asHelm3 && home != "" && home != release {
			return true
		}
	}
	return false
}

// retypesEditedService reports whether the type of a Service changes that was edited by hand. A read-only plan does not foresee that the
// server then removes its node ports, so that needs an approval.
func (s *storefront) retypesEditedService(turns []turn) bool {
	return s.byHand["Service front /spec/selector/app"] != "" && hasTurn(turns, "exposure")
}

// approveValues repeats a run with its approval codes, if only the values of reviewed actions have blocked it.
func (s *storefront) approveValues(runs series) series {
	var flags []string
	for _, code := range approvalCode.FindAllStringSubmatch(runs.output, -1) {
		flags = append(flags, "--approve", code[1])
	}
	if len(flags) == 0 || strings.Contains(runs.output, "not in the reviewed plan") {
		return runs
	}
	return s.repeat(runs, flags...)
}

var (
	keptForGit       = regexp.MustCompile(`(\w+) \S+/(\S+) stays, since Unit \S+ declares it`)
	restoringCommand = regexp.MustCompile(`to restore it, run gitopsctr reconcile --environment dev --unit (\S+) --reapply`)
	approvalCode     = regexp.MustCompile(`set to\s+(\S+:[0-9a-f]{16})`)
	refusesChange    = regexp.MustCompile(`immutable|updates to statefulset spec|can not be less than|only dynamically provisioned`)
	admitsGap        = regexp.MustCompile(`will probably fail|may fail|not checked|cannot be planned|the deployment fails unless`)
)

// checkFailure requires that a failed deployment has a cause in the history.
func (s *storefront) checkFailure(output string, turns []turn) {
	switch {
	case strings.Contains(output, "blocked:"):
		s.fail("the deployment is blocked, although its plan was reviewed")
	case slices.ContainsFunc(turns, turn.isMistake):
	case slices.ContainsFunc(turns, func(t turn) bool { return t.immutable }) && refusesChange.MatchString(output):
	case s.conflicts(output, turns):
	default:
		s.fail("the deployment of valid changes fails")
	}
}

// conflicts reports whether a deployment has failed for a conflict that the history explains.
func (s *storefront) conflicts(output string, turns []turn) bool {
	// A Unit that waits for its producer still has the objects that leave it, so their new Unit may run too early.
	ranTooEarly := s.hasProducer && hasTurn(turns, "tag") && strings.Contains(output, `belongs to "gitopsctr-dev-`)
	return ranTooEarly || (len(s.byHand) > 0 && strings.Contains(output, `belongs to "kubectl-patch"`))
}

// checkAdmissions requires that the plans of a failed deployment were red, or named their gap. With dry runs, only the next value of a
// producer and the work of an edited hook are gaps.
func (s *storefront) checkAdmissions(full, readOnly planCheck, turns []turn, before snapshot) {
	isGap := func(t turn) bool {
		wasHook := func(o *unstructured.Unstructured) bool { return partOf(o) == t.part && isHookObject(o) }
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

// checkIdentities requires that the live objects that two editions share have kept their UIDs. turns are the edits between them. A hook
// runs again, and a change of an immutable field may replace its object.
func (s *storefront) checkIdentities(before, from, to snapshot, turns []turn) {
	after := s.observe()
	for name, o := range before {
		if from[name] == nil || to[name] == nil {
			continue
		}
		mayReplace := func(t turn) bool { return t.part == partOf(o) && (t.immutable || t.to == hookRole) }
		if isHookObject(from[name]) || isHookObject(to[name]) || slices.ContainsFunc(turns, mayReplace) {
			continue
		}
		if after[name] == nil || after[name].GetUID() != o.GetUID() {
			s.fail("%s was deleted, although it is wanted before and after the run", name)
		}
	}
}

// checkObjects compares live objects with the wanted ones, apart from the edit by hand and autoscaled replicas.
func (s *storefront) checkObjects(e edition, live, wanted snapshot) {
	var wrong []string
	for field, difference := range live.differences(wanted) {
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
