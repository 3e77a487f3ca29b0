package helm

import (
	"encoding/base64"
	"errors"
	"strings"
	"testing"

	status "helm.sh/helm/v4/pkg/release/common"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/drivertest"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/diff"
)

func TestRedactorHidesShortSecretsOnlyInErrors(t *testing.T) {
	t.Parallel()
	var r redactor
	r.add(minGenerated, "postgres", "canary-password", "canary-password-longer")
	text := "postgres canary-password-longer " + base64.StdEncoding.EncodeToString([]byte("canary-password"))
	wantText(t, r.replacer().Replace(text), "postgres", "!canary", "!longer", "!Y2FuYXJ5")
	wantText(t, r.redactError(text), "!postgres", "!canary", "!Y2FuYXJ5")
}

func TestValuesOfAReleaseFromBeforeItsTakeoverAreRedacted(t *testing.T) {
	t.Parallel()
	stored := tree{"password": "canary-one", "host": "shop.example.test", "image": tree{"tag": "release-1"}, "file": "canary-two\n  canary-three\n"}
	const text = "canary-one shop.example.test release-1 canary-three"
	for name, c := range map[string]struct {
		byHand bool
		want   string
	}{
		"deployed by hand":   {true, "*** shop.example.test release-1 ***"},
		"deployed by a Unit": {false, text},
	} {
		revision := revisionOf(1, status.StatusDeployed, "")
		revision.Config = stored
		if c.byHand {
			byHand(revision)
		}
		o := offline(drivertest.Unit(driver.Unit{Spec: specOf(t, "")}), revision)
		o.redactStoredValues(o.mask, values{tree: tree{"url": "https://shop.example.test"}})
		if got := o.out.secrets.replacer().Replace(text); got != c.want {
			t.Errorf("%s: want %q, got %q", name, c.want, got)
		}
	}
}

func TestRedactDiffering(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		varied error
		want   string
	}{
		{nil, "bad value canary here"},
		{errors.New("bad value dbobsz here"), "bad value *** here"},
		{errors.New("another error"), "bad value canary here"},
	} {
		if got := redactDiffering("bad value canary here", c.varied); got != c.want {
			t.Errorf("%v: want %q, got %q", c.varied, c.want, got)
		}
	}
}

// withPassword returns the Unit with the secret value password.
func withPassword(t *testing.T, template, password string) driver.Unit {
	t.Helper()
	u := unitOf(t, template, "secretValues: {/password: PASSWORD}")
	u.Secrets = driver.Secrets{{Variable: "PASSWORD"}: {Value: document.NewString(password)}}
	return u
}

func TestPlanHidesWhatDependsOnASecret(t *testing.T) {
	t.Parallel()
	const hidden = "is hidden and is not compared"
	public := configMap("public", "visible")
	for name, c := range map[string]struct {
		template, password string
		want               []string
	}{
		"a value":                {configMap("a", "{{ .Values.password }}") + public, "canary", []string{"!canary", "x: visible", "!" + hidden}},
		"a transformed value":    {configMap("a", "{{ .Values.password | upper }}") + public, "canary", []string{"!CANARY", "x: visible"}},
		"a value in a hook":      {hookOf("ConfigMap", "a", "pre-install", "") + "data: {x: '{{ .Values.password | upper }}'}\n", "canary", []string{"!CANARY"}},
		"a name":                 {configMap("'a-{{ .Values.password | trunc 1 }}'", "visible"), "canary", []string{"name: a-c", "x: visible"}},
		"the data of a Secret":   {manifestOf("Secret", "name: a", "stringData: {x: '{{ .Values.password }}'}"), "canary", []string{"!canary", "!Y2FuYXJ5", "x: '***'"}},
		"a copy of a Secret":     {manifestOf("Secret", "name: a", "stringData: {x: canary-in-the-chart}") + configMap("a", "canary-in-the-chart"), "other", []string{"!canary"}},
		"a partly unknown file":  {manifestOf("ConfigMap", "name: a", `data: {x: "{{ now }}\n{{ upper .Values.password }}"}`), "canary", []string{"!CANARY", "x: (known"}},
		"a checksum":             {annotated("ConfigMap", "a", "checksum/config: abcdef"), "canary", []string{"!abcdef"}},
		"a keyword":              {`{{ if eq .Values.password "production" }}` + "\n" + public + "{{ end }}", "production", []string{"x: visible", "!" + hidden}},
		"an object that it adds": {`{{ if hasPrefix "can" .Values.password }}` + "\n" + configMap("a", "{{ .Values.password | upper }}") + "{{ end }}", "canary", []string{"!CANARY", hidden, "name: a"}},
		"an error":               {`{{ fail (printf "cannot use %s here" (upper .Values.password)) }}`, "canary", []string{"cannot use *** here"}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			o := offline(withPassword(t, c.template, c.password))
			in, err := o.preview(t)
			if err != nil {
				wantText(t, err.Error(), c.want...)
				return
			}
			wantText(t, diff.Plan(in.changes()).Text+strings.Join(o.out.Warnings(), "\n"), c.want...)
		})
	}
}

func TestNameInASecretIsNotRedacted(t *testing.T) {
	t.Parallel()
	secret := hookOf("Secret", "login", "pre-upgrade", "") + "stringData: {user: order-service, password: canary-password}\n"
	o := offline(unitOf(t, secret+configMap("order-service", "order-service/canary-password"), ""), revisionOf(1, status.StatusDeployed, ""))
	in, err := o.preview(t)
	must(t, err)
	proposal, err := diff.Proposal(in.changes())
	must(t, err)
	wantText(t, proposal.Text, "x: order-service/***", "user: '***'", "!canary")
	wantText(t, o.out.secrets.redactError("order-service/canary-password"), "order-service/***")
	var reviewed strings.Builder
	must(t, proposal.JSON(t.Context(), &reviewed))
	wantText(t, reviewed.String(), `"order-service/***"`)
}

// The next document has neither the secret nor the template that used it.
func TestRevisionRemembersItsSecrets(t *testing.T) {
	t.Parallel()
	first := offline(withPassword(t, configMap("a", "{{ .Values.password | upper }}")+
		configMap("'b-{{ randAlpha 20 | lower }}'", "{{ .Values.password | title }}"), "canary"))
	in, err := first.preview(t)
	must(t, err)
	wantText(t, first.out.secrets.redactError("invalid: CANARY in ConfigMap"), "!CANARY", "ConfigMap")
	deployed := revisionOf(1, status.StatusDeployed, in.rendering.revision.Manifest)
	deployed.Config = in.values.tree
	must(t, in.rendering.annotate(deployed.Chart, in.values))

	next := offline(unitOf(t, configMap("a", "plain"), ""), deployed)
	in, err = next.preview(t)
	must(t, err)
	wantText(t, diff.Plan(in.changes()).Text, "a: update", ": destroy", "!CANARY", "!Canary")
	wantText(t, next.mask.String("canary")+next.out.secrets.redactError("CANARY"), "!canary", "!CANARY")

	plain := revisionOf(2, status.StatusDeployed, "").Chart
	must(t, in.rendering.annotate(plain, in.values))
	if len(plain.Metadata.Annotations) > 0 {
		t.Errorf("want no annotation without secrets, got %v", plain.Metadata.Annotations)
	}
}

func TestWarningsAreRedactedAndPrintedOnce(t *testing.T) {
	t.Parallel()
	var log strings.Builder
	out := newOutput(&log)
	out.secrets.add(minGenerated, "canary")
	for range 2 {
		out.Warn("failed: %v", errors.New("bad canary"))
	}
	if want := "WARN    failed: bad ***\n"; log.String() != want || len(out.Warnings()) != 1 {
		t.Errorf("want %q, got %q and %q", want, log.String(), out.Warnings())
	}
}
