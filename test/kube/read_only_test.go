package kube

import (
	"strings"
	"testing"

	"k8s.io/client-go/tools/clientcmd"
)

// The prediction lacks the defaults of a new probe, and must not allow another value in their place.
func TestReadOnlyPlanReviewsNoOtherValue(t *testing.T) {
	forEachKind(t, func(_ *testing.T, s *subject) {
		file, reader := s.planFile(), s.asReader()
		s.deploy(web("two", "", ""))
		s.set(web("three", "", "readinessProbe: {httpGet: {port: 80}}"), forcing)
		reader.preview(0, "--out", file)
		s.set(web("three", "", "readinessProbe: {httpGet: {port: 80}, periodSeconds: 99}"), forcing)
		s.contains(s.converge(1, "--reviewed", file), "periodSeconds")
	})
}

// The role view, for example, cannot read Secrets and most cluster-scoped objects.
func TestPlanThatCannotReadEveryObject(t *testing.T) {
	r := newRepository(t)
	file, reader := r.planFile(), r.asNamespaceReader()
	for _, container := range []string{"", "readinessProbe: {httpGet: {port: 80}}"} {
		r.plain("app", bare("Namespace", "name: NS-team")+strings.Replace(web("one", "", container), ", namespace: NS", "", 1), delivery(""))
		r.contains(reader.preview(0, "--out", file), "not asked", "# Deployment NS/web")
		r.converge(0, "--reviewed", file)
	}
}

func TestReadOnlyPlanReplacesAJob(t *testing.T) {
	r := newRepository(t)
	file, reader := r.planFile(), r.asReader()
	r.plain("app", job("migrate", "one", "", ""), delivery("recreate: true"))
	r.converge(0)
	r.plain("app", job("migrate", "two", "", ""), delivery("recreate: true"))
	r.contains(reader.preview(0, "--out", file), "Job NS/migrate: replace")
	r.converge(0, "--reviewed", file)
}

// Helm 3 does not record which of its fields are defaults, so a reader cannot see that the adoption removes one.
func TestReadOnlyPlanReviewsNoRemovalThatItMissed(t *testing.T) {
	r := newRepository(t)
	file := r.planFile()
	r.deployWith(byHelm, web("one", "minReadySeconds: 3", ""))
	r.plain("app", web("two", "", ""), delivery(""))
	r.asReader().preview(0, "--out", file)
	r.contains(r.converge(1, "--reviewed", file), "spec/minReadySeconds")
}

// asNamespaceReader is like asReader, for a user to whom no other test grants access to cluster-scoped objects.
func (r *repository) asNamespaceReader() *repository {
	r.t.Helper()
	reader := r.asReader()
	r.shell("kubectl -n NS create rolebinding only --role read --user NS")
	config, err := clientcmd.LoadFromFile(r.kubeconfig)
	check(r.t, err)
	config.AuthInfos["admin"].Impersonate = r.namespace
	check(r.t, clientcmd.WriteToFile(*config, reader.kubeconfig))
	return reader
}
