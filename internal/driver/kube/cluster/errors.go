package cluster

import (
	"cmp"
	"crypto/tls"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes/scheme"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/manifest"
)

// Error turns the error of a request into a driver error, with a remedy if one is known. op says what was attempted.
func Error(op string, err error) *driver.Error {
	e := &driver.Error{Op: op, Detail: WithoutValues(err.Error()), Err: err}
	if request, ok := errors.AsType[*url.Error](err); ok { // the path only repeats op
		e.Detail = request.Err.Error()
		if at, err := url.Parse(request.URL); err == nil {
			e.Detail = at.Host + ": " + e.Detail
		}
	}
	var version *versionError
	switch {
	case errors.As(err, &version):
		e.Fix = "use apiVersion " + version.served + ", which this cluster serves"
	case errors.As(err, new(*tls.CertificateVerificationError)):
		e.Fix = "set the cluster's certificate-authority-data in the kubeconfig, or cluster.certificateAuthority"
	case IsDenied(err):
		e.Fix = grantFix(statusOf(err).Message)
	case apierrors.IsUnauthorized(err):
		e.Detail = "the server does not accept the credentials of the context"
		e.Fix = expiredFix
	case meta.IsNoMatchError(err):
		e.Fix = "add the CustomResourceDefinition to the manifests, or install it in a Unit that this one depends on"
	case IsNamespaceMissing(err):
		e.Fix = "add the Namespace to the manifests, or create it first"
	case IsInvalid(err):
		e.Fix = cmp.Or(Remedy(err), "correct the manifest")
	case apierrors.IsForbidden(err):
		e.Fix = Remedy(err)
	case statusOf(err).Code == 0:
		e.Fix = "check that the cluster is reachable and run again; the next run continues the delivery"
	}
	return e
}

// These match the messages in which the server repeats a value of the wrong type, the whole object of a malformed patch, and the whole pod
// template of a Job.
var (
	mistypedValue = regexp.MustCompile(`(: expected [a-z ()]+), got .*`)
	quotedPatch   = regexp.MustCompile(`(patch: Invalid value): "(?:[^"\\]|\\.)*"`)
	quotedPod     = regexp.MustCompile(`(spec\.template): Invalid value: [\w.]*\{.*?\}(: field is immutable)`)
)

// WithoutValues removes the values that could not be decoded from a message of the server. Redaction would miss a secret among them,
// because YAML has changed its form: an unquoted {password} becomes a map. It also removes a pod template, which buries the cause.
func WithoutValues(message string) string {
	message = quotedPod.ReplaceAllString(message, "$1$2")
	return quotedPatch.ReplaceAllString(mistypedValue.ReplaceAllString(message, "$1"), "$1")
}

// Join combines the errors of several objects, ignoring nil.
func Join(failures []error) error {
	failures = slices.DeleteFunc(slices.Clone(failures), func(err error) bool { return err == nil })
	joined := errors.Join(failures...)
	if len(failures) < 2 {
		return joined
	}
	return &driver.Error{Op: fmt.Sprintf("%d objects", len(failures)), Detail: joined.Error(), Err: joined}
}

// A versionError reports that the server has a type only in other API versions.
type versionError struct {
	served string
	err    error
}

func (e *versionError) Error() string { return e.err.Error() }
func (e *versionError) Unwrap() error { return e.err }

var undecodable = regexp.MustCompile(`failed to create typed patch object|quantities must match|illegal base64 data`)

// IsInvalid reports whether the server rejected the content of a manifest.
func IsInvalid(err error) bool {
	if apierrors.IsInvalid(err) || apierrors.IsBadRequest(err) || apierrors.IsRequestEntityTooLargeError(err) {
		return true
	}
	if errors.As(err, new(*versionError)) {
		return true
	}
	// These rejections have no status code of their own. A schema violation even has status 500.
	message := statusOf(err).Message
	violatesSchema := undecodable.MatchString(message)
	return violatesSchema || strings.Contains(message, "denied the request") || strings.Contains(message, "violates PodSecurity")
}

// IsAlwaysInvalid reports whether no hook or other object can make a new object valid: it violates the rules of a built-in type.
func IsAlwaysInvalid(id manifest.ID, err error) bool {
	return IsMalformed(err) && scheme.Scheme.IsGroupRegistered(id.GVK().Group)
}

// IsMalformed reports whether the server rejected a manifest for its own content. That excludes rejections that depend on the rest of
// the cluster.
func IsMalformed(err error) bool {
	return IsInvalid(err) && !IsAdmissionDenial(err) && !IsAllocated(err)
}

// IsAllocated reports whether another Service has a port or IP address that the rejected one asks for.
func IsAllocated(err error) bool {
	return strings.Contains(statusOf(err).Message, "already allocated")
}

// IsAdmissionDenial reports whether an admission webhook, a policy or a built-in controller such as Pod Security has refused a request.
func IsAdmissionDenial(err error) bool {
	byController := apierrors.IsForbidden(err) && !IsDenied(err)
	return byController || IsPolicyDenial(err)
}

// IsPolicyDenial reports whether an admission webhook or a ValidatingAdmissionPolicy has refused a request. A webhook that cannot be
// reached has refused nothing.
func IsPolicyDenial(err error) bool {
	message := statusOf(err).Message
	return strings.Contains(message, "admission webhook") || strings.Contains(message, " denied request")
}

// Violations returns the number of validation rules that a rejected object breaks. It returns 0 for any other error.
func Violations(err error) int {
	if strings.Contains(statusOf(err).Message, "duplicate nodePort") { // an update gets status 500 for it, before any validation
		return 1
	}
	if !apierrors.IsInvalid(err) {
		return 0
	}
	if details := statusOf(err).Details; details != nil {
		return max(len(details.Causes), 1)
	}
	return 1
}

// IsMissingPrerequisite reports whether an object's type or Namespace does not exist.
func IsMissingPrerequisite(err error) bool {
	return IsNamespaceMissing(err) || IsKindMissing(err)
}

// IsKindMissing reports whether the server has an object's type in no API version.
func IsKindMissing(err error) bool {
	return meta.IsNoMatchError(err) && !IsInvalid(err)
}

// IsNamespaceMissing reports whether an object's Namespace does not exist.
func IsNamespaceMissing(err error) bool {
	return apierrors.IsNotFound(err) && strings.HasPrefix(statusOf(err).Message, "namespaces ")
}

var denied = regexp.MustCompile(`cannot \w+ resource`)

// IsDenied reports whether the credentials lack a permission. It also checks the message, because admission controllers use the
// same status code.
func IsDenied(err error) bool {
	return apierrors.IsForbidden(err) && denied.MatchString(statusOf(err).Message)
}

// IsServerError reports whether the server has failed to serve a request, so that the same request may succeed later.
func IsServerError(err error) bool {
	return statusOf(err).Code >= http.StatusInternalServerError || apierrors.IsTooManyRequests(err)
}

// IsInaccessible reports whether a request failed before the server looked at the object.
func IsInaccessible(err error) bool {
	return IsDenied(err) || apierrors.IsUnauthorized(err) || errors.As(err, new(*url.Error))
}

var immutable = regexp.MustCompile(`immutable|may not change|cannot change roleRef|updates to .* are forbidden`)

// IsImmutable reports whether the server rejected a change to an immutable field.
func IsImmutable(err error) bool {
	return IsInvalid(err) && immutable.MatchString(statusOf(err).Message)
}

// A Conflict is a field that another manager has set to a different value.
type Conflict struct{ Field, Manager string }

func (c Conflict) String() string { return fmt.Sprintf("%s belongs to %q", c.Field, c.Manager) }

// DescribeConflicts lists conflicts in a stable order.
func DescribeConflicts(conflicts []Conflict) string {
	texts := make([]string, len(conflicts))
	for i, c := range conflicts {
		texts[i] = c.String()
	}
	slices.Sort(texts)
	return strings.Join(texts, ", ")
}

// Conflicts returns the conflicts of a failed apply, or nil for any other error.
func Conflicts(err error) []Conflict {
	details := statusOf(err).Details
	if details == nil {
		return nil
	}
	var conflicts []Conflict
	for _, cause := range details.Causes {
		if cause.Type != metav1.CauseTypeFieldManagerConflict {
			continue
		}
		c := Conflict{Field: cause.Field}
		if _, err := fmt.Sscanf(cause.Message, "conflict with %q", &c.Manager); err != nil {
			c.Manager = cause.Message
		}
		conflicts = append(conflicts, c)
	}
	return conflicts
}

func statusOf(err error) metav1.Status {
	if status, ok := errors.AsType[*apierrors.StatusError](err); ok {
		return status.Status()
	}
	return metav1.Status{}
}
