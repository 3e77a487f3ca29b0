package kube

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/types"
)

// The tests of this file move a claim to a Unit whose document is only in Git. No policy guards the deletion.

// specOfKind writes the files of a Unit, and returns its kind and spec as fields of a document.
func (r *repository) specOfKind(kind, name, manifests, fields string) string {
	r.write(name+"/Chart.yaml", "apiVersion: v2\nname: "+name+"\nversion: 1.0.0\n")
	r.write(name+"/templates/all.yaml", configMap(name, "")+manifests)
	if kind == manifestsKind {
		return "kind: KubernetesManifests, spec: {source: {path: " + name + "/templates}, materialize: {type: plain, allowSecrets: true}, " +
			"delivery: " + delivery("") + ", " + fields + "}"
	}
	return "kind: HelmRelease, spec: {source: {path: " + name + "}, releaseName: " + name +
		", namespace: NS, cluster: {kubeContext: admin}, deletionPolicy: delete, wait: false, " + fields + "}"
}

// unitOfKind writes a Unit with a ConfigMap of its own name, and further manifests and fields.
func (r *repository) unitOfKind(kind, name, manifests, fields string) {
	r.write(unitFile(name), "---\n{apiVersion: unit.gitopsctr.io/v1, metadata: {name: "+name+"}, "+r.specOfKind(kind, name, manifests, fields)+"}\n")
}

// adopting returns the fields with which a Unit takes objects from other Units.
func adopting(kind string) string {
	if kind == manifestsKind {
		return ""
	}
	return "takeOwnership: true"
}

func (r *repository) setPolicy(policy string) {
	r.write("deployment/environments/dev/environment.yaml",
		"apiVersion: gitopsctr.io/v1\nkind: Environment\nmetadata: {name: dev}\nspec: {changeGate: none, policy: {"+policy+"}}\n")
}

// deployAuthored converges the environment's documents, without a partition.
func (r *repository) deployAuthored(want int, flags ...string) string {
	r.t.Helper()
	r.push()
	return r.run(want, append([]string{"converge", "--environment", "dev", "--yes"}, flags...)...)
}

func (c *cluster) wantClaims(want map[string]types.UID) {
	c.t.Helper()
	if difference := cmp.Diff(want, c.uids(claims)); difference != "" {
		c.t.Fatalf("the claims differ (-want +got):\n%s", difference)
	}
}

func TestMoveToAUnitThatTheRunLeavesOut(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		from, to string
		held     bool
	}{
		"a held release":          {releaseKind, releaseKind, true},
		"held manifests":          {manifestsKind, manifestsKind, true},
		"a new release":           {manifestsKind, releaseKind, false},
		"new, unselected objects": {releaseKind, manifestsKind, false},
	} {
		t.Run(name, func(t *testing.T) {
			r := newRepository(t)
			r.allowDeletions()
			r.unitOfKind(c.from, "app", claim("data")+claim("obsolete"), "")
			selection := []string{"--unit", "app"}
			if c.held {
				r.unitOfKind(c.to, "db", "", adopting(c.to))
				selection = nil
			}
			r.deployAuthored(0)
			if c.held {
				r.run(0, "hold", "--environment", "dev", "--unit", "db", "--reason", "incident")
			}
			data := map[string]types.UID{"data": r.uids(claims)["data"]}

			r.unitOfKind(c.from, "app", "", "")
			r.unitOfKind(c.to, "db", claim("data"), adopting(c.to))
			r.push()
			const stays = "PersistentVolumeClaim NS/data: move (it stays, since Unit db declares it"
			r.contains(r.run(0, append([]string{"plan", "--environment", "dev"}, selection...)...), stays)
			r.deployAuthored(0, selection...)
			r.wantClaims(data)

			if c.held {
				r.run(0, "lift-hold", "--environment", "dev")
			}
			r.deployAuthored(0)
			r.wantClaims(data)
		})
	}
}

// The job that deploys has no documents, and the claim's name comes from the Environment.
func TestMoveToAStackThatIsNotApplied(t *testing.T) {
	r := newRepository(t)
	r.allowDeletions()
	r.unitOfKind(releaseKind, "app", claim("data")+claim("obsolete"), "")
	r.deployAuthored(0)
	data := map[string]types.UID{"data": r.uids(claims)["data"]}

	r.unitOfKind(releaseKind, "app", "", "")
	r.write("deployment/stack-templates/store.yaml", "apiVersion: gitopsctr.io/v1\nkind: StackTemplate\nmetadata: {name: store}\n"+
		"spec: {parameters: [], unitTemplates: {db: {apiVersion: unit.gitopsctr.io/v1, "+
		r.specOfKind(releaseKind, "db", claim("'{{ .Values.claim }}'"), "values: {claim: {fromEnvironment: {pointer: /parameters/claim}}}")+"}}}\n")
	r.write("deployment/environments/dev/stacks/store.yaml", "apiVersion: gitopsctr.io/v1\nkind: Stack\nmetadata: {name: store}\nspec: {template: store}\n")
	r.write("deployment/environments/dev/environment.yaml",
		"apiVersion: gitopsctr.io/v1\nkind: Environment\nmetadata: {name: dev}\nspec: {changeGate: none, parameters: {claim: data}, policy: {destroy: allow}}\n")
	r.push()
	r.run(0, "apply", "--environment", "dev", "--file", unitFile("app"), "--source-revision", "HEAD")
	r.lacks(r.run(0, "reconcile", "--environment", "dev", "--unit", "app", "--yes"), "could not check")
	r.wantClaims(data)
}

func TestChangeOfKindKeepsObjects(t *testing.T) {
	r := newRepository(t)
	r.allowDeletions()
	r.releaseClaims()
	r.unitOfKind(manifestsKind, "app", claim("data")+claim("first")+claim("second"), "")
	r.deployAuthored(0)
	want := r.uids(claims)

	r.unitOfKind(releaseKind, "app", claim("data")+claim("second"), "")
	r.contains(r.deployAuthored(0), "the new HelmRelease Unit app declares it")
	delete(want, "first")
	r.wantClaims(want)
	r.wantStatuses("deployed")

	r.unitOfKind(manifestsKind, "app", claim("data"), "")
	r.deployAuthored(0)
	delete(want, "second")
	r.wantClaims(want)
	r.wantStatuses("")
	r.verify(0)
}

func TestDataStaysIfADocumentCannotBeAsked(t *testing.T) {
	r := newRepository(t)
	r.allowDeletions()
	onlyApp := []string{"--file", unitFile("app"), "--source-revision", "HEAD"}
	ran := filepath.Join(t.TempDir(), "ran")
	secret := bare("Secret", "name: key") + "stringData: {key: not-a-real-secret}\n"
	r.unitOfKind(manifestsKind, "app", secret+configMap("obsolete", "x: one"), "")
	r.deployAuthored(0)

	r.unitOfKind(manifestsKind, "app", "", "")
	r.unitOfKind(releaseKind, "db", "", "env: {KUBECONFIG: other}")
	r.helmUnit("remote", "source: {path: db}, releaseName: db, namespace: NS, cluster: {server: '"+r.config.Host+"', exec: {command: touch, args: ['"+ran+"']}}")
	r.contains(r.deployAuthored(0, onlyApp...), "could not check whether Unit db declares Secret NS/key: its new login is not used",
		"could not check whether Unit remote declares Secret NS/key: its new login is not used")
	if _, err := os.Stat(ran); err == nil {
		t.Error("a command of an unpublished document has run")
	}
	r.wantOnly(secrets, "key")
	r.wantOnly(configMaps, "app")

	r.drop("remote")
	r.write(unitFile("db"), "kind: [")
	r.unitOfKind(manifestsKind, "app", configMap("second", ""), "")
	r.contains(r.deployAuthored(0, onlyApp...), "could not check whether another Unit declares Secret NS/key")
	r.wantOnly(secrets, "key")

	r.drop("db")
	r.unitOfKind(manifestsKind, "app", "", "")
	r.deployAuthored(0)
	r.wantOnly(secrets)
}

func TestDeletedUnitKeepsNothingByItsDocument(t *testing.T) {
	r := newRepository(t)
	r.allowDeletions()
	r.unitOfKind(manifestsKind, "base", bare("Namespace", "name: NS-team"), "")
	r.unitOfKind(manifestsKind, "app", bare("ConfigMap", "name: a, namespace: NS-team"), "dependsOn: [base]")
	r.deployAuthored(0)
	for _, name := range []string{"app", "base"} {
		r.run(0, "delete", "unit", name, "--environment", "dev", "--yes")
	}
	r.deployAuthored(0, "--authored=false")
	r.wantAlive(namespaces, "NS-team", false)
}
