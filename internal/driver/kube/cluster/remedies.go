package cluster

import (
	"context"
	"fmt"
	"iter"
	"regexp"
	"slices"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/manifest"
)

var (
	deniedRequest    = regexp.MustCompile(`User "([^"]*)" cannot (\w+) resource "([^"]+)" in API group "([^"]*)"(?: in the namespace "([^"]+)")?`)
	digestInLabel    = regexp.MustCompile(`(?i)(labels|selector): Invalid value: "[^"]*@sha256`)
	repeatedVariable = regexp.MustCompile(`\.env: duplicate entries for key \[name="([^"]+)"\]`)
	changedJob       = regexp.MustCompile(`\bJob\.batch "[^"]+" is invalid: .*field is immutable`)
	allocatedPort    = regexp.MustCompile(`nodePort: Invalid value: (\d+): provided port is already allocated`)
)

// expiredFix is the remedy for credentials that the server does not accept. The server does not say why.
const expiredFix = "the login has expired, or is not one for this cluster: log in again; " +
	"if the job outlasts its login, see docs/guides/cloud-login.md#how-long-a-login-lasts"

// grantFix returns the remedy for the server's message about a denied request. It names the one permission that the request lacked.
func grantFix(message string) string {
	const roles = "; see docs/guides/cloud-login.md#kubernetes"
	m := deniedRequest.FindStringSubmatch(message)
	if m == nil {
		return "grant that permission" + roles
	}
	user, verb, resource, group, namespace := m[1], m[2], m[3], m[4], m[5]
	if group != "" {
		resource += "." + group
	}
	scope := "the whole cluster"
	if namespace != "" {
		scope = "the namespace " + namespace
	}
	return fmt.Sprintf("grant %s the permission %s on %s in %s%s", user, verb, resource, scope, roles)
}

// Remedy returns the remedy for a common rejection of a request or its manifest, or "".
func Remedy(err error) string {
	switch text := err.Error(); {
	case deniedRequest.MatchString(text):
		return grantFix(text)
	case apierrors.IsUnauthorized(err):
		return expiredFix
	case strings.Contains(text, "attempting to grant RBAC permissions not currently held"):
		return "grant those permissions to the identity that deploys, because it can pass on only its own; see docs/guides/cloud-login.md#kubernetes"
	case digestInLabel.MatchString(text): // the tag of a ContainerImages Artifact is NAME@DIGEST, and many charts copy their tag into a label
		return `the image tag NAME@DIGEST is not a valid label: add | splitList "@" | first to the tag in the label's template; ` +
			"if you cannot edit the chart, pass /images/TARGET/digest to its digest value, or use a version from the image's publish.tags as the tag"
	case repeatedVariable.MatchString(text):
		return "set the variable " + repeatedVariable.FindStringSubmatch(text)[1] + " only once in the container, as a server-side apply requires; " +
			"keep its last entry, which is the one that takes effect"
	case allocatedPort.MatchString(text):
		return "choose another nodePort, or correct the namespace if the Unit is meant to adopt that Service; " +
			"to rename a Service and keep its port, remove the old Service in one deployment, and add the new one in the next"
	case changedJob.MatchString(text):
		return "delete the old Job and deploy again, or give the new one another name"
	}
	return ""
}

// Kubectl returns a command for a remedy. kubeContext may be "".
func Kubectl(arguments, namespace, kubeContext string) string {
	command := "kubectl " + arguments + " --namespace " + namespace
	if kubeContext != "" {
		command += " --context " + wording.ShellWord(kubeContext)
	}
	return command
}

// NamePortHolder adds the Service that holds a node port to the error of an apply that needs this port. It returns other errors as
// they are. own are the objects of the Unit's earlier deployments, which it can find without the permission to list all Services.
func (c *Cluster) NamePortHolder(ctx context.Context, err error, own iter.Seq[manifest.Key]) error {
	if err == nil {
		return nil
	}
	port := allocatedPort.FindStringSubmatch(err.Error())
	if port == nil {
		return err
	}
	for _, service := range c.readableServices(ctx, own) {
		ports, _, _ := unstructured.NestedSlice(service.Object, "spec", "ports")
		if slices.ContainsFunc(ports, func(p any) bool { return fmt.Sprint(manifest.ValueAt(p, "/nodePort")) == port[1] }) {
			return fmt.Errorf("%w (%s holds the port)", err, manifest.IDOf(&service))
		}
	}
	return err
}

// readableServices returns all Services or, if they cannot be listed, those among the given objects.
func (c *Cluster) readableServices(ctx context.Context, objects iter.Seq[manifest.Key]) (found []unstructured.Unstructured) {
	services := c.Dynamic.Resource(schema.GroupVersionResource{Version: "v1", Resource: "services"})
	if all, err := services.List(ctx, metav1.ListOptions{}); err == nil {
		return all.Items
	}
	for key := range objects {
		if key.GroupKind != (schema.GroupKind{Kind: "Service"}) {
			continue
		}
		if live, err := services.Namespace(key.Namespace).Get(ctx, key.Name, metav1.GetOptions{}); err == nil {
			found = append(found, *live)
		}
	}
	return found
}
