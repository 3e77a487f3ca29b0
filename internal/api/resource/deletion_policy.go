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

// deletionPolicyField returns the declaration of the field deletionPolicy. variable is the environment variable that changes its
// default.
func deletionPolicyField(variable string) shape.Field {
	return shape.Added("deletionPolicy", shape.OneOf(string(DeleteResources), string(OrphanResources), string(DeleteManually)),
		"When the Unit is deleted: delete its objects, orphan them, or wait for manual removal. Default: manual, or delete if "+variable+" is true.")
}
