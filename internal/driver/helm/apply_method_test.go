package helm

import (
	"testing"

	status "helm.sh/helm/v4/pkg/release/common"
)

func TestApplyMethodOfAReleaseFromHelm3(t *testing.T) {
	pod := func(image, variables string) string {
		return manifestOf("Pod", "name: web", "spec: {containers: [{name: web, image: "+image+", env: ["+variables+"]}]}")
	}
	service := func(ports string) string { return manifestOf("Service", "name: dns", "spec: {ports: ["+ports+"]}") }
	const (
		a, b, override, edited = "{name: A, value: a},", "{name: B, value: b},", "{name: A, value: x},", "{name: A, value: z},"
		tcp, udp               = "{name: tcp, port: 53, targetPort: dns},", "{name: udp, port: 53, targetPort: dns, protocol: UDP},"
	)
	changes := func(from, to, want string) scenario {
		return scenario{given: given(deployed(from, ""), clientSide), chart: to, want: []string{want}}
	}
	const switches, stays = "changes to server-side apply", "!server-side"
	custom := func(items string) string { return database + "env: [" + items + "]\n" }
	ofCustom := changes(custom(a+b+override), custom(a+b+edited), stays)
	ofCustom.given = append(given(applied("admin", definition("v1"))), ofCustom.given...)
	runScenarios(t, planning, map[string]scenario{
		"an edited override":            changes(pod("one", a+b+override), pod("one", a+b+edited), switches),
		"a removed override":            changes(pod("one", a+b+override), pod("one", a+b), switches),
		"a patch that Helm cannot make": changes(pod("one", a+b), pod("one", edited+"{name: B, value: c},"+override), switches),
		"a UDP port beside a TCP port":  changes(service(tcp), service(tcp+udp), switches),
		"the removal of that port":      changes(service(tcp+udp), service(tcp), switches),
		"the rollback of a failed switch": {chart: service(tcp), unit: with(rolledBack), want: []string{switches},
			given: given(deployed(service(tcp), ""), clientSide, attempted(service(tcp+udp)))},

		"an image beside an override":  changes(pod("one", a+b+override), pod("two", a+b+override), stays),
		"another order":                changes(pod("one", a+b), pod("one", b+a), stays),
		"the last variable is removed": changes(pod("one", a), pod("one", ""), stays),
		"a null field":                 changes(pod("one", a), pod("one", "{name: A, value: null}, {name: B, value: null}"), stays),
		"a null label":                 changes(aOne, manifestOf("ConfigMap", "name: a, labels: {x: null}, annotations: null", ""), stays),
		"a custom resource":            ofCustom,
		"a release of Helm 4":          {given: given(deployed(service(tcp), "")), chart: service(tcp + udp), want: []string{stays}},
		"a failed client-side revision": {chart: pod("two", a+b), want: []string{stays}, given: given(deployed(pod("one", a+b), ""), clientSide,
			deployed(pod("one", a+b+override), ""), clientSide, withStatus(status.StatusFailed))},
	})
}
