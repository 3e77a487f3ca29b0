package resource

import "github.com/gitopsctr/gitopsctr/internal/api/shape"

// A DeletionPolicy says what happens to the resources of a deleted Unit.
type DeletionPolicy string

// The deletion policies.
const (
	// DeleteResources removes them.
	DeleteResources DeletionPolicy = "delete"
	// OrphanResources leaves them and finishes the Unit's deletion.
	OrphanResources DeletionPolicy = "orphan"
	// DeleteManually makes the deletion wait until an operator records it as done.
	DeleteManually DeletionPolicy = "manual"
)

// The environment variables that make DeleteResources the default, for Kubernetes objects and for sites.
const (
	DeleteObjectsVariable = "GITOPSCTR_DELETE_OBJECTS"
	EmptyBucketsVariable  = "GITOPSCTR_EMPTY_BUCKETS"
)

// Or returns the policy, or the run's default if the Unit sets none.
func (p DeletionPolicy) Or(deleteByDefault bool) DeletionPolicy {
	switch {
	case p != "":
		return p
	case deleteByDefault:
		return DeleteResources
	}
	return DeleteManually
}

// Retention says why the policy leaves the resources of a deleted Unit in place, or returns "" if it does not. variable is the
// environment variable that sets deleteByDefault. The text names it, because the job that runs the teardown may set it although this
// one does not.
func (p DeletionPolicy) Retention(deleteByDefault bool, variable string) string {
	switch {
	case p.Or(deleteByDefault) == DeleteResources:
		return ""
	case p == OrphanResources:
		return "its resources stay, because its deletionPolicy is orphan"
	case p == DeleteManually:
		return "its resources stay and the deletion waits, because its deletionPolicy is manual"
	}
	return "its resources stay and the deletion waits, because it has no deletionPolicy (a run with " + variable + "=true destroys them)"
}

// deletionPolicyField returns the declaration of the field deletionPolicy. variable is the environment variable that changes its
// default.
func deletionPolicyField(variable string) shape.Field {
	return shape.Added("deletionPolicy", shape.OneOf(string(DeleteResources), string(OrphanResources), string(DeleteManually)),
		"When the Unit is deleted: delete its objects, orphan them, or wait for manual removal. Default: manual, or delete if "+variable+" is true.")
}
