package kube

import (
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/driver/kube/manifest"
)

// webAs is the Deployment with a field of its pods' spec, such as "serviceAccountName: shop".
func webAs(tag, field string) string {
	return strings.Replace(web(tag, "", ""), "spec: {containers", "spec: {"+field+", containers", 1)
}

func (c *cluster) wantAccount(want string) {
	c.t.Helper()
	if got := manifest.String(c.get(deployments, "web"), "spec", "template", "spec", "serviceAccountName"); got != want {
		c.t.Errorf("want the account %q, got %q", want, got)
	}
}

// The server restores a removed serviceAccountName from the deprecated field serviceAccount.
func TestRemovedAccountLeavesThePods(t *testing.T) {
	forEachKind(t, func(_ *testing.T, s *subject) {
		s.deploy(web("one", "", ""))
		good := s.desiredRevision()
		s.set(webAs("two", "serviceAccountName: shop"), shortWait)
		s.converge(1)
		s.wantAccount("shop")
		s.rollBack(good)
		s.wantAccount("")
		s.verify(0)

		s.run(0, "lift-hold", "--environment", "dev")
		s.deploy(webAs("two", "serviceAccountName: admin"))
		s.wantAccount("admin")
		s.set(webAs("two", "serviceAccountName: null"), noWait)
		file := s.planFile()
		s.contains(s.asReader().preview(0, "--out", file), "-      serviceAccountName: admin")
		s.converge(0, "--reviewed", file)
		s.wantAccount("")
	})
}

// The old Unit fails before it writes. Its Receipt is then still that of the restored document, so the rollback does not run it.
func TestRollbackOfAMoveThatOnlyTheNewUnitDeployed(t *testing.T) {
	forEachMigration(t, nativeMigrations, func(s *subject, _ previousTool) {
		s.setDB("")
		s.deploy(configMap("app", "") + configMap("data", "x: one"))
		good := s.desiredRevision()
		s.setDB(configMap("data", "x: bad"))
		s.set(configMap("app", "'not a key': x"), noWait)
		s.converge(1)
		s.contains(s.value("data", "x"), "bad")

		out := s.run(0, "rollback", "--environment", "dev", "--to-desired-revision", good, "--reason", "broken", "--converge", "--yes")
		if s.kind == manifestsKind {
			s.lacks(out, "--reapply")
		} else {
			advice := strings.Fields(s.printed(out, `gitopsctr reconcile [^,]*--unit app --reapply`))
			s.run(0, append(advice[1:], "--yes")...)
		}
		s.contains(s.value("data", "x"), "one")
		s.verify(0)
	})
}

// The leaving Unit restores the workload with the field manager of the old Unit. That Unit's hook does not run, and its manual edit stays.
func TestRollbackRestoresAMovedObjectWithoutHooks(t *testing.T) {
	r := newRepository(t)
	migration := hookMap("migration", "pre-upgrade")
	r.plain("db", configMap("db", ""), delivery(""))
	r.chart("app", migration+configMap("app", "x: one")+web("one", "", ""), "")
	r.converge(0)
	good := r.desiredRevision()
	r.edit(configMaps, "app", `{"data": {"x": "hotfix"}}`)
	r.plain("db", configMap("db", "")+webAs("bad", "serviceAccountName: shop"), delivery(""))
	r.chart("app", migration+configMap("app", "x: two"), "")
	r.converge(1)
	r.wantAccount("shop")

	rollback := []string{"rollback", "--environment", "dev", "--to-desired-revision", good, "--reason", "broken"}
	r.contains(r.run(0, append(rollback, "--plan")...), "# Deployment NS/web: update (restored for Unit app")
	r.run(0, append(rollback, "--converge", "--yes")...)
	r.wantWeb("one", 1)
	r.wantAccount("")
	r.wantOnly(configMaps, "app", "db")
	r.contains(r.value("app", "x"), "hotfix")

	r.run(0, "lift-hold", "--environment", "dev")
	r.plain("db", configMap("db", ""), delivery(""))
	r.chart("app", configMap("app", "x: hotfix"), "")
	r.converge(0)
	r.wantOnly(deployments)
}

// The server converts stringData, and Helm creates a hook from its stored text.
func TestRollbackKeepsARotatedPassword(t *testing.T) {
	r := newRepository(t)
	secret := func(name, annotations string) string {
		return `{{ $password := (lookup "v1" "Secret" "NS" "` + name + `").data | default dict | dig "password" (randAlphaNum 16 | b64enc) | b64dec }}` + "\n" +
			bare("Secret", "name: "+name+", annotations: {"+annotations+"}") +
			`stringData: {password: "{{ $password }}", url: "{{ $password }}@{{ .Values.host }}"}` + "\n"
	}
	r.shopChart(secret("login", "") + secret("hook", hook("pre-install,pre-upgrade", 0, "")))
	r.shop("values: {host: good}")
	r.converge(0)
	good := r.desiredRevision()
	r.shop("values: {host: bad}")
	r.converge(0)
	for _, name := range []string{"login", "hook"} {
		r.edit(secrets, name, `{"stringData": {"password": "rotated-password"}}`)
	}
	r.rollBack(good)
	for _, name := range []string{"login", "hook"} {
		if got := r.secretValue(name, "password") + " " + r.secretValue(name, "url"); got != "rotated-password rotated-password@good" {
			t.Errorf("Secret %s: want the rotated password and the good host, got %q", name, got)
		}
	}
	r.verify(0)
}
