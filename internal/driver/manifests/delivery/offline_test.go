package delivery_test

import (
	"reflect"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/kubetest"
	"github.com/gitopsctr/gitopsctr/internal/driver/manifests/generated"
)

// published returns the situation in which the desired branch has manifests.
func published(manifests string, more ...func(*fixture)) func(*fixture) {
	return func(f *fixture) {
		f.unit.Published = payload(manifests)
		for _, change := range more {
			change(f)
		}
	}
}

func TestPlansWithoutACluster(t *testing.T) {
	compares := func(before, after, plan, says string, given ...func(*fixture)) row {
		return row{given: published(before, given...), next: after, run: planOffline, plan: plan, says: says}
	}
	with := func(settings string) func(*fixture) { return func(f *fixture) { f.settings = settings } }
	asChart := func(f *fixture) { f.chart = true }
	deployed := func(f *fixture) { f.deploy(a) }
	unreachable := failing("get", kubetest.ErrInternal)
	runRows(t, map[string]row{
		"a removal":                  compares(app+a, app, "destroy ConfigMap a", ""),
		"without prune":              compares(app+a, app, "forget ConfigMap a", "delivery.prune is false", with("prune: false")),
		"of an external delivery":    compares(app+a, app, "destroy ConfigMap a", "", with("prune: false, mode: external")),
		"of a protected object":      compares(app+configMap("a"+kept), app, "forget ConfigMap a", "it is protected"),
		"of an ignored object":       compares(app+configMap("a"+ignored), app, "", ""),
		"of a peer's object":         compares(app+a, app, "move ConfigMap a", "Unit db declares it", func(f *fixture) { f.peer("db", a, "") }),
		"in another context":         compares(app+a, app, "destroy ConfigMap a", "", func(f *fixture) { f.peer("db", a, "kubeContext: alias") }),
		"of a chart's crds/":         compares(app+inCRDDirectory(things), app, "forget "+crd, "Helm does not delete it", asChart),
		"of a Namespace":             compares(app+team, app, "destroy Namespace team", "also deletes all of its objects"),
		"of a Namespace in use":      compares(team+inTeam, inTeam, "forget Namespace team", "that this Unit declares"),
		"an update under recreate":   compares(a, changed("a"), "update ConfigMap a", "replaced instead", with("recreate: true")),
		"an update of a chart's CRD": compares(things, definition("", ""), "update "+crd, "skipped if it would downgrade", asChart),
		"a new ignored object":       compares(app, app+configMap("a"+ignored), "", "ConfigMap a is skipped"),
		"another default namespace":  compares(a, a, "", "delivery.namespace changes", deployed, with("namespace: team")),
		"another context":            compares(a, a, "", "delivery.kubeContext changes", deployed, with("kubeContext: other")),

		"another cluster": compares(a, a, "create ConfigMap a", "delivery.cluster changes", deployed, with("cluster: {kubeContext: other}"),
			func(f *fixture) { f.unit.Previous.Result = nil }),

		"an unreachable cluster":      {given: published(a, unreachable), next: changed("a"), run: plan, plan: "update ConfigMap a", says: "planned without access"},
		"without published manifests": {given: unreachable, next: a, run: plan, fails: "connect to the cluster"},
		"a rejection is not hidden":   {given: published(a, failing("try", kubetest.ErrInvalid)), next: a, run: plan, fails: "malformed"},
		"objects that cannot be read": {given: published("", failing("get ConfigMap", kubetest.ErrDenied)), next: team + a, run: plan, plan: "create Namespace team; create ConfigMap a"},
		"an existing application": {next: a, run: plan, plan: "import ConfigMap a", says: "cannot show whether the Unit matches",
			given: published("", unreachable, func(f *fixture) { f.unit.Existing = &driver.Existing{Marked: true} })},
	})
}

func TestValuesThatAPlanCannotKnow(t *testing.T) {
	header := string(generated.Header([]generated.Field{{Pointer: "/data/x", Digest: "0123"}}))
	const ownCluster = "cluster: {kubeContext: test}"
	clusterUnknown := func(f *fixture) { f.unit.Unknown = []string{"/delivery/cluster/server"} }
	runRows(t, map[string]row{
		"a generated value": {chart: true, deployed: header + a, given: published(header + changed("a")), next: header + a, run: plan, plan: "update ConfigMap a",
			says: "generated in each rendering: /data/x"},
		"that is published":     {chart: true, deployed: header + a, given: published(header + a), next: header + a, run: plan},
		"a header that is text": {deployed: header + a, given: published(header + changed("a")), next: header + a, run: plan},
		"is compared by its digest": {chart: true, next: header + a, run: plan, plan: "create ConfigMap a", then: func(f *fixture) {
			first := f.proposal.Resources[0].After
			if err := f.run(plan, header+changed("a")); err != nil || !reflect.DeepEqual(first, f.proposal.Resources[0].After) {
				f.t.Errorf("want equal plans, got %v and %v (%v)", first, f.proposal.Resources[0].After, err)
			}
		}},
		"a placeholder": {settings: "x: placeholder", next: strings.Replace(a, "one", "placeholder", 1), run: plan, plan: "create ConfigMap a",
			given: func(f *fixture) { f.unit.Unknown = []string{"/delivery/x"} }, says: "x: (known after apply)"},
		"an image that is yet to be copied": {settings: "x: placeholder", next: strings.Replace(a, "x: one", "image: placeholder", 1), run: plan,
			plan: "create ConfigMap a", says: "image: r.test/app@sha256:1", given: func(f *fixture) {
				f.unit.Unknown, f.unit.Upstream.Expected = []string{"/delivery/x"}, map[string]string{"/delivery/x": "r.test/app@sha256:1"}
			}},
		"a cluster that may be replaced": {settings: ownCluster, deployed: a, given: clusterUnknown, next: changed("a"), run: plan,
			plan: "update ConfigMap a; create ConfigMap a", says: "its cluster is known only after an apply"},
		"a cluster that stays":   {settings: ownCluster, deployed: a, next: changed("a"), run: plan, plan: "update ConfigMap a", omits: "WARN"},
		"a first delivery to it": {settings: ownCluster, next: a, run: plan, plan: "create ConfigMap a"},
		"one that does not exist yet": {settings: ownCluster, given: published(a, clusterUnknown, failing("get", kubetest.ErrInternal)), next: a, run: plan,
			plan: "create ConfigMap a", omits: "WARN"},
	})
}
