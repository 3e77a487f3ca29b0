package kube

import (
	"fmt"
	"slices"
	"strings"
	"testing"
)

// allowDeletions lets the Units of dev delete data without an approval.
func (r *repository) allowDeletions() { r.setPolicy("destroy: allow") }

// guardDeletions gives the environment dev a value of the policy destroy, and no other policy.
func (r *repository) guardDeletions(value string) {
	r.write("deployment/environments/dev/environment.yaml",
		"apiVersion: gitopsctr.io/v1\nkind: Environment\nmetadata: {name: dev}\nspec: {policy: {destroy: "+value+"}}\n")
}

// setChart writes the Unit with a chart, which is how both kinds get hooks.
func (s *subject) setChart(template string) {
	if s.kind == releaseKind {
		s.set(template, noWait)
		return
	}
	s.chart("app", template, "")
	s.declare("app", "{type: helm, releaseName: shop, namespace: NS, values: {}, allowSecrets: true}", delivery(""))
}

func claimWith(name, annotations string) string {
	return claim(name + ", annotations: {" + annotations + "}")
}

func TestHookThatDeletesDataNeedsApproval(t *testing.T) {
	forEachMigration(t, nativeMigrations, func(s *subject, _ previousTool) {
		routine := bare("Secret", "name: routine, annotations: {"+hook("pre-install,pre-upgrade", 0, "")+"}")
		s.releaseClaims()
		s.guardDeletions("data")
		s.setChart(configMap("a", "x: one") + routine + generatedKey("pre-install") + claimWith("data", hook("pre-install", 0, "")))
		s.converge(0)
		key, data := s.uids(secrets)["key"], s.uids(claims)["data"]

		s.setChart(configMap("a", "x: two") + routine + generatedKey("pre-install,pre-upgrade") +
			claimWith("data", hook("pre-install,pre-upgrade", 0, "hook-succeeded")))
		blocked := s.converge(1)
		s.contains(blocked, "replace Secret NS/key", "destroy PersistentVolumeClaim NS/data")
		s.lacks(blocked, "replace Secret NS/routine")
		if s.uids(secrets)["key"] != key || s.uids(claims)["data"] != data {
			s.t.Fatal("the blocked run deleted an object")
		}
		s.approve(blocked)
		s.wantOnly(claims)

		s.setChart(configMap("a", "x: three") + routine + generatedKey("pre-install,pre-upgrade"))
		s.converge(0) // now the deployed version recreates the Secret too
	})
}

func TestScalingDownNamesTheClaimsThatItDeletes(t *testing.T) {
	database := func(replicas int, whenScaled string) string {
		return doc(fmt.Sprintf("apiVersion: apps/v1\nkind: StatefulSet\nmetadata: {name: db}\nspec: {serviceName: db, replicas: %d, "+
			"podManagementPolicy: Parallel, persistentVolumeClaimRetentionPolicy: {whenScaled: %s}, selector: {matchLabels: {app: db}}, "+
			"template: {metadata: {labels: {app: db}}, spec: {containers: [{name: db, image: 'example.test/db:1'}]}}, "+
			"volumeClaimTemplates: [{metadata: {name: data}, spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}]}", replicas, whenScaled))
	}
	forEachMigration(t, nativeMigrations, func(s *subject, _ previousTool) {
		s.guardDeletions("data")
		s.deploy(database(3, "Delete"))
		eventually(s.t, "three pods", func() bool { return len(s.uids(pods)) == 3 })
		s.deploy(database(2, "Retain")) // as the block below advises
		eventually(s.t, "two pods", func() bool { return len(s.uids(pods)) == 2 })
		s.deploy(database(2, "Delete"))

		s.set(database(1, "Delete"), noWait)
		s.contains(s.asReader().preview(0), "PersistentVolumeClaim NS/data-db-1: destroy")
		blocked := s.converge(1)
		s.contains(blocked, "destroy PersistentVolumeClaim NS/data-db-1", "whenScaled: Retain")
		s.lacks(blocked, "data-db-0", "data-db-2")
		s.approve(blocked)
		eventually(s.t, "the deletion of the claim", func() bool { return s.uids(claims)["data-db-1"] == "" })
		s.wantOnly(claims, "data-db-0", "data-db-2")
	})
}

func TestReleasePredictsWhatHelmKeeps(t *testing.T) {
	r := newRepository(t)
	r.releaseClaims()
	r.guardDeletions("data")
	withPolicy := func(name, policy string) string { return claimWith(name, "helm.sh/resource-policy: "+policy) }
	team := bare("Namespace", "name: NS-team") + withPolicy("inside, namespace: NS-team", "keep")
	last := withPolicy("spelt", "Keep") + withPolicy("unknown", "delete") + claim("plain")
	r.shopChart(last + team + withPolicy("exact", "keep") + withPolicy("misspelt", "Keep"))
	r.shop("wait: false")
	r.converge(0)

	r.shopChart(last)
	plan := r.preview(0)
	r.contains(plan, "NS/exact: forget", "NS/misspelt: destroy", "Namespace NS-team: destroy", "with PersistentVolumeClaim NS-team/inside")
	r.lacks(plan, "inside: forget")
	r.approve(r.converge(1))
	r.wantOnly(claims, "exact", "plain", "spelt", "unknown")

	r.drop("app")
	r.contains(r.preview(0, "--allow-empty"), "NS/spelt: forget", "NS/unknown: forget", "NS/plain: destroy")
	blocked := r.converge(1, "--allow-empty")
	r.contains(blocked, "PersistentVolumeClaim NS/plain")
	r.approve(blocked, "--allow-empty")
	r.wantOnly(claims, "exact", "spelt", "unknown")
}

// The edits accumulate. Several of them delete or rename objects, none of which holds data.
func TestOrdinaryEditsOfANewChartNeedNoApproval(t *testing.T) {
	r := newRepository(t)
	r.guardDeletions("data")
	r.shell("helm create chart")
	values := map[string]string{}
	set := func(key, value string) func() { return func() { values[key] = value } }
	template := func(name, text string) func() { return func() { r.write("chart/templates/"+name+".yaml", text) } }
	migration := func(tag string) string {
		return job("migrate", tag, hook("pre-install,pre-upgrade", 1, ""), "") +
			bare("Secret", "name: migrate, annotations: {"+hook("pre-install,pre-upgrade", 0, "")+"}") + "stringData: {url: " + tag + "}\n"
	}
	hashed := func(password string) string {
		return bare("Secret", "name: 'login-{{ sha256sum `"+password+"` | trunc 10 }}'") + "stringData: {password: " + password + "}\n"
	}
	deploy := func() {
		var fields []string
		for key, value := range values {
			fields = append(fields, key+": "+value)
		}
		slices.Sort(fields)
		r.shop("wait: false, values: {" + strings.Join(fields, ", ") + "}")
		r.lacks(r.converge(0), "dry run")
	}
	r.runNode()
	set("ingress", "{enabled: true}")()
	template("extra", configMap("settings", "x: one")+claim("data"))()
	template("login", hashed("one"))()
	deploy()
	data := r.uids(claims)["data"]
	for _, edit := range []func(){
		set("image", "{tag: '1.2.3'}"),
		set("autoscaling", "{enabled: true}"),
		set("autoscaling", "{enabled: false}"),
		set("ingress", "{enabled: false}"),
		set("serviceAccount", "{create: false}"),
		set("fullnameOverride", "store"),
		template("migration", migration("one")),
		template("migration", migration("two")),
		template("login", hashed("two")),
		template("extra", configMap("renamed", "x: one")+claim("data")),
	} {
		edit()
		deploy()
	}
	r.wantOnly(deployments, "store")
	r.wantOnly(configMaps, "renamed")
	if revisions := r.revisions(); revisions[len(revisions)-1].Version != 11 || r.uids(claims)["data"] != data {
		t.Errorf("want eleven revisions and the same claim, got %s", r.statuses())
	}

	template("extra", configMap("renamed", "x: one"))()
	r.contains(r.converge(1), "destroy PersistentVolumeClaim NS/data")
}
