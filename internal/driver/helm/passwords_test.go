package helm

import (
	"encoding/base64"
	"encoding/json"
	"fmt"
	"reflect"
	"strings"
	"testing"

	release "helm.sh/helm/v4/pkg/release/v1"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/manifest"
)

// loginChart has a Secret with a password, which it looks up under a key or else generates, and a URL of that password and a host.
func loginChart(key, annotations string) string {
	return `{{- $live := (lookup "v1" "Secret" "shop" "login").data | default dict }}` + "\n" +
		"{{- $password := $live." + key + " | default (randAlphaNum 16 | b64enc) | b64dec }}\n" +
		manifestOf("Secret", "name: login, annotations: {"+annotations+"}",
			`data: {password: "{{ b64enc $password }}", url: "{{ print $password "@" .Values.host | b64enc }}"}`) +
		configMap("a", "{{ .Values.host }}")
}

func rotated(password string) func(*world) {
	return edited("kubectl-edit", manifestOf("Secret", "name: login", "data: {password: "+base64.StdEncoding.EncodeToString([]byte(password))+"}"))
}

// endsWithLogin checks the Secret of loginChart at the end of the scenario.
func endsWithLogin(password, host string) func(*world) {
	return func(w *world) {
		w.t.Cleanup(func() {
			for key, want := range map[string]string{"password": password, "url": password + "@" + host} {
				got, err := base64.StdEncoding.DecodeString(manifest.String(w.Get("Secret shop/login"), "data", key))
				if err != nil || string(got) != want {
					w.t.Errorf("want the %s %q, got %q and %v", key, want, got, err)
				}
			}
		})
	}
}

func rolledBackTo(chart, fields string) func(*world) {
	return func(w *world) {
		u := unitOf(w.t, chart, fields)
		w.givePast(&u)
		u.Mode.RolledBack = true
		_, err := w.driver().Reconcile(w.t.Context(), u)
		must(w.t, err)
	}
}

// forgetGenerated turns a revision into one of a release of gitopsctr that did not tell generated fields from looked-up ones.
func forgetGenerated(r *release.Release) {
	annotations := r.Chart.Metadata.Annotations
	fields, _, _ := strings.Cut(annotations[secrecyAnnotation], `,"generated":`)
	annotations[secrecyAnnotation] = fields + "}"
}

const (
	firstHost, goodHost, badHost = "values: {host: first}", "values: {host: good}", "values: {host: bad}"
	oldPassword, newPassword     = "revoked-password", "rotated-password"
)

func TestStoredRevisionKeepsLookedUpPasswords(t *testing.T) {
	chart, hook := loginChart("password", ""), loginChart("password", "helm.sh/hook: 'pre-install,pre-upgrade'")
	// known deploys a chart twice, so that the second revision has the old password.
	known := func(chart string) func(*world) {
		return func(w *world) {
			for _, step := range given(deployed(chart, firstHost), rotated(oldPassword), deployed(chart, goodHost)) {
				step(w)
			}
		}
	}
	rollsBack := func(chart, password string, steps ...func(*world)) scenario {
		return scenario{given: append(steps, endsWithLogin(password, "good")), chart: chart, fields: goodHost, unit: with(rolledBack),
			want: []string{"HELM    rollback", "!" + oldPassword, "!" + newPassword, "!gets the data"}}
	}
	repairs := func(password string, steps ...func(*world)) scenario {
		return scenario{given: append(steps, endsWithLogin(password, "good")), chart: chart, fields: goodHost,
			unit: with(func(u *driver.Unit) { u.Mode.Reapply = true }), want: []string{"HELM    restore", "!" + oldPassword, "!" + newPassword, "!gets the data"}}
	}
	warns := func(condition string) scenario {
		chart := "{{ if " + condition + ` }}{{ fail "refused" }}{{ end }}` + "\n" + chart
		s := rollsBack(chart, oldPassword, known(chart), deployed(chart, badHost), rotated(newPassword), applied("kubectl", bOne))
		s.want = []string{"HELM    rollback", "Secret shop/login gets the data of revision 2", "!" + newPassword}
		return s
	}
	const hasB, password = `(lookup "v1" "ConfigMap" "shop" "b")`, `(lookup "v1" "Secret" "shop" "login").data.password`
	literal := strings.Replace(chart, `| b64dec }}`, `| b64dec }}{{ $password = "of-the-release" }}`, 1)
	runScenarios(t, deploying, map[string]scenario{
		"rotated before the release": rollsBack(chart, newPassword, deployed(chart, goodHost), rotated(newPassword), deployed(chart, badHost)),
		"rotated after it":           rollsBack(chart, newPassword, known(chart), deployed(chart, badHost), rotated(newPassword)),
		"in a hook":                  rollsBack(hook, newPassword, known(hook), deployed(hook, badHost), rotated(newPassword)),
		"with client-side apply":     rollsBack(chart, newPassword, known(chart), clientSide, deployed(chart, badHost), rotated(newPassword)),
		"after a failed release":     rollsBack(chart, newPassword, known(chart), rotated(newPassword), attempted(chart)),
		"after a manual upgrade": rollsBack(chart, newPassword, known(chart), rotated(newPassword), deployed(chart, badHost),
			lastRevision("", func(r *release.Release) { r.Info.Description, r.Chart.Metadata.Annotations = "Upgrade complete", nil })),
		"after another rollback": rollsBack(chart, newPassword, deployed(chart, firstHost), deployed(chart, goodHost), rolledBackTo(chart, firstHost), rotated(newPassword)),

		"the release has generated another": rollsBack(chart, oldPassword, known(chart), deployed(loginChart("misspelt", ""), badHost+", forceConflicts: true")),
		"the release has set another":       rollsBack(chart, oldPassword, known(chart), deployed(literal, badHost+", forceConflicts: true")),
		"the release has deleted it":        rollsBack(chart, oldPassword, known(chart), deployed(aTwo, badHost)),

		"it has generated another without a record": rollsBack(chart, oldPassword, known(chart),
			deployed(loginChart("misspelt", ""), badHost+", forceConflicts: true"), lastRevision("", forgetGenerated)),

		"the chart fails now":     warns(hasB),
		"it refuses altered data": warns("and " + hasB + " (ne (b64dec " + password + ") `" + newPassword + "`)"),

		"a repair":                    repairs(newPassword, known(chart), rotated(newPassword)),
		"a repair of an installation": repairs(newPassword, deployed(chart, goodHost), rotated(newPassword)),
		"a repair of a deletion":      repairs(oldPassword, known(chart), removed("Secret shop/login")),
	})
}

func TestLookedUpPasswordIsNoDrift(t *testing.T) {
	chart := loginChart("password", "")
	withoutURL := strings.Replace(chart, `print $password`, `print`, 1)
	fixed := manifestOf("Secret", "name: login", "data: {password: b2YtdGhlLWNoYXJ0}")
	runScenarios(t, verifying, map[string]scenario{
		"a rotation":              {given: given(deployed(withoutURL, ""), rotated(newPassword)), chart: withoutURL, want: []string{"drifted: false"}},
		"a URL with the old one":  {given: given(deployed(chart, ""), rotated(newPassword)), chart: chart, want: []string{"drifted: true"}},
		"a password of the chart": {given: given(deployed(fixed, ""), rotated(newPassword)), chart: fixed, want: []string{"drifted: true"}},
		"after a rollback": {given: given(deployed(chart, goodHost), rotated(newPassword), deployed(chart, badHost), rolledBackTo(chart, goodHost)),
			chart: chart, fields: goodHost, want: []string{"drifted: false"}},
	})
}

func TestCopyOfALookedUpPasswordFollowsItsSecret(t *testing.T) {
	copying := func(key, items string) string {
		return loginChart(key, "") + manifestOf("Pod", "name: web", "spec: {containers: [{name: web, args: ["+items+"'{{ $password }}']}]}")
	}
	chart, misspelt, forced := copying("password", ""), copying("misspelt", ""), badHost+", forceConflicts: true"
	known := given(deployed(chart, firstHost), rotated(oldPassword), deployed(chart, goodHost))
	endsWith := func(password string, args ...any) func(*world) {
		return func(w *world) {
			endsWithLogin(password, "good")(w)
			w.t.Cleanup(func() {
				if got := manifest.ValueAt(w.Get("Pod shop/web").Object, "/spec/containers/0/args"); !reflect.DeepEqual(args, got) {
					w.t.Errorf("want the arguments %v, got %v", args, got)
				}
			})
		}
	}
	rollsBack := func(password string, steps ...func(*world)) scenario {
		return scenario{given: append(then(known, steps...), endsWith(password, password)), chart: chart, fields: goodHost, unit: with(rolledBack),
			want: []string{"HELM    rollback", "!" + oldPassword, "!" + newPassword}}
	}
	onlyOfSecrets := func(r *release.Release) {
		recorded := secrecyOf(r)
		delete(recorded.Generated, "Pod shop/web")
		data, _ := json.Marshal(recorded)
		r.Chart.Metadata.Annotations[secrecyAnnotation] = string(data)
	}
	growing := copying("password", "{{ if .Release.IsUpgrade }}'{{ $password }}', {{ else }}first, {{ end }}{{ if $live }}more, {{ end }}")
	runScenarios(t, deploying, map[string]scenario{
		"rotated before the release":        rollsBack(newPassword, rotated(newPassword), deployed(chart, badHost)),
		"rotated after it":                  rollsBack(newPassword, deployed(chart, badHost), rotated(newPassword)),
		"the release has generated another": rollsBack(oldPassword, deployed(misspelt, forced)),
		"its record has only Secrets":       rollsBack(oldPassword, deployed(misspelt, forced), lastRevision("", onlyOfSecrets)),
		"a repair": {given: then(known, rotated(newPassword), endsWith(newPassword, newPassword)), chart: chart, fields: goodHost,
			unit: with(func(u *driver.Unit) { u.Mode.Reapply = true }), want: []string{"HELM    restore", "!" + newPassword}},
		"a list of another length": {chart: growing, fields: goodHost, unit: with(rolledBack), given: given(deployed(growing, goodHost), rotated(newPassword),
			deployed(growing, badHost), func(w *world) {
				w.t.Cleanup(func() { wantText(w.t, fmt.Sprint(w.Get("Pod shop/web").Object["spec"]), "args:[first ") })
			})},
	})
}
