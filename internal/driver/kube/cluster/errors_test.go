package cluster

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime/schema"
)

func TestRemedy(t *testing.T) {
	for message, want := range map[string]bool{
		`metadata.labels: Invalid value: "shop@sha256:ab": must be no more than 63 bytes`: true,
		`spec.selector.matchLabels: Invalid value: "shop@sha256_ab": a valid label must`:  true,
		`spec.selector: Invalid value: "shop@sha256:ab": a valid label must`:              true,
		`metadata.labels: Invalid value: "team@example.test": a valid label must`:         false,
		`spec.containers[0].image: Invalid value: " shop@sha256:ab": must not have`:       false,
	} {
		if got := Remedy(errors.New(message)); (got != "") != want {
			t.Errorf("%s: want a remedy: %t, got %q", message, want, got)
		}
	}
}

func TestRefusalNamesItsCause(t *testing.T) {
	forbidden := func(reason string) error {
		return apierrors.NewForbidden(schema.GroupResource{Resource: "things"}, "a", errors.New(reason))
	}
	for want, err := range map[string]error{
		"grant ci the permission get on secrets in the namespace shop": forbidden(
			`User "ci" cannot get resource "secrets" in API group "" in the namespace "shop"`),
		"grant system:serviceaccount:ci:plan the permission list on clusterroles.rbac.authorization.k8s.io in the whole cluster": forbidden(
			`User "system:serviceaccount:ci:plan" cannot list resource "clusterroles" in API group "rbac.authorization.k8s.io" at the cluster scope`),
		"grant a@acme.test the permission delete on jobs.batch in the namespace shop": forbidden(
			`User "a@acme.test" cannot delete resource "jobs" in API group "batch" in the namespace "shop": requires one of ["container.jobs.delete"]`),
		"the login has expired": apierrors.NewUnauthorized("Unauthorized"),
	} {
		if got := Error("read", err).Fix; !strings.HasPrefix(got, want) {
			t.Errorf("want the remedy %q, got %q", want, got)
		}
		if got := Remedy(fmt.Errorf("upgrade failed: %w", err)); !strings.HasPrefix(got, want) {
			t.Errorf("after Helm: want the remedy %q, got %q", want, got)
		}
	}
	if got := Error("apply", forbidden("exceeded quota: compute")).Fix; got != "" {
		t.Errorf("want no advice on permissions for a quota, got %q", got)
	}
}

func TestRefusalOfAChangedJob(t *testing.T) {
	const job, immutable = `Job.batch "migrate" is invalid: `, ": field is immutable"
	for _, row := range []struct {
		message, want string
		deletes       bool
	}{
		{job + `spec.template: Invalid value: {"Spec":{"Containers":[{"Name":"a"}]}}` + immutable, job + "spec.template" + immutable, true},
		{job + `[spec.template: Invalid value: core.PodTemplateSpec{Spec:{}}` + immutable + `, spec.selector: Invalid value: {}` + immutable + "]",
			job + "[spec.template" + immutable + ", spec.selector: Invalid value: {}" + immutable + "]", true},
		{job + "spec.template.spec.restartPolicy: Required value", job + "spec.template.spec.restartPolicy: Required value", false},
		{`Deployment.apps "a" is invalid: spec.selector` + immutable, `Deployment.apps "a" is invalid: spec.selector` + immutable, false},
	} {
		if got := WithoutValues(row.message); got != row.want {
			t.Errorf("want %q, got %q", row.want, got)
		}
		if got := Remedy(errors.New(row.message)); strings.Contains(got, "delete the old Job") != row.deletes {
			t.Errorf("%s: want the advice to delete to be %t, got %q", row.message, row.deletes, got)
		}
	}
}
