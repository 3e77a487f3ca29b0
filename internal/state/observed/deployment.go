package observed

import (
	"errors"
	"fmt"
	"io/fs"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
)

// ReadDeployment returns a Unit's deployment record from a tree of the observed branch, or the zero value.
func ReadDeployment(tree Tree, name, uid string) (resource.Deployment, error) {
	path := resource.DeploymentPath(name)
	data, err := tree.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		return resource.Deployment{}, nil
	}
	if err != nil {
		return resource.Deployment{}, err
	}
	d, err := resource.DecodeDeployment(path, data)
	if err != nil || d.UID != uid {
		return resource.Deployment{}, err
	}
	return d, nil
}

// InputGenerations returns the current output generations of the producers whose Receipts a Unit reads.
func (s *State) InputGenerations(u *Unit) (resource.Generations, error) {
	generations := resource.Generations{}
	for _, f := range u.ResolvedInputs().Get("receipts").Fields() {
		owner, producer := s.Locate(f.Key)
		if owner == nil {
			continue
		}
		receipt, err := owner.Receipt(producer)
		if err != nil {
			return nil, fmt.Errorf("the producer %s of %s: %w", f.Key, u.Name, err)
		}
		if receipt != nil && receipt.Deployment.OutputGeneration > 0 {
			generations[f.Key] = receipt.Deployment.OutputGeneration
		}
	}
	return generations, nil
}
