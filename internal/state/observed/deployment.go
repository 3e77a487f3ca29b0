package observed

import (
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"fmt"
	"io/fs"
	"slices"
	"strconv"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/records"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
)

// AnyUID makes ReadDeployment accept a record with any UID. A renamed Unit needs this, because it had another UID under its
// earlier name.
const AnyUID = ""

// ReadDeployment returns a Unit's deployment record from a tree of the observed branch, or the zero value.
func ReadDeployment(tree Tree, name, uid string) (records.Deployment, error) {
	path := records.DeploymentPath(name)
	data, err := tree.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		return records.Deployment{}, nil
	}
	if err != nil {
		return records.Deployment{}, err
	}
	d, err := records.DecodeDeployment(path, data)
	if err != nil || (uid != AnyUID && d.UID != uid) {
		return records.Deployment{}, err
	}
	return d, nil
}

// InputGenerations returns the current version numbers of those inputs of a Unit that can change without changing its document. A
// run stores the numbers in its deployment record, and the Unit must run again once they differ. The keys are:
//   - "db", if the Unit reads the Receipt of db. The number counts the changes of outputs that the Receipt does not record.
//   - "db#password", if it reads that output as a secret.
//   - "db@changes", if db is in its rerunAfter.
func (s *State) InputGenerations(u *Unit) (records.Generations, error) {
	generations := records.Generations{}
	for name := range u.ResolvedInputs().Receipts().All() {
		owner, producer := s.LocateProducer(name)
		if owner == nil {
			continue
		}
		receipt, err := owner.Receipt(producer)
		if err != nil {
			return nil, fmt.Errorf("the producer %s of %s: %w", name, u.Name, err)
		}
		if receipt != nil && receipt.Deployment.OutputGeneration > 0 {
			generations[name] = receipt.Deployment.OutputGeneration
		}
	}
	for _, use := range resource.OutputsRead(u.Kind, u.Spec) {
		owner, producer := s.LocateProducer(use.Output.Producer())
		if owner == nil || owner.Unit(producer) == nil {
			continue
		}
		receipt, err := owner.Receipt(producer)
		if err != nil {
			return nil, fmt.Errorf("the producer %s of %s: %w", use.Output.Producer(), u.Name, err)
		}
		if receipt != nil {
			generations[use.Output.Producer()+outputSeparator+use.Output.Name] = outputVersion(owner.Unit(producer), receipt, use.Output.Name)
		}
	}
	for _, producer := range u.RerunAfter() {
		if version := s.deploymentVersion(s.PresentName(producer)); version != 0 {
			generations[producer+records.RerunSuffix] = version
		}
	}
	return generations, nil
}

// outputSeparator joins a producer and its secret output in a key of InputGenerations.
const outputSeparator = "#"

// RerunDue returns a Unit of rerunAfter that has changed since the named Unit's last successful run, or "".
func (s *State) RerunDue(name string) string {
	u := s.Unit(name)
	receipt, _ := s.Receipt(name) // Status reports an invalid one
	if u == nil || receipt == nil {
		return ""
	}
	for _, producer := range u.RerunAfter() {
		if version := s.deploymentVersion(s.PresentName(producer)); version != 0 && version != receipt.Deployment.InputGenerations[producer+records.RerunSuffix] {
			return s.PresentName(producer)
		}
	}
	return ""
}

// ProducerVersions returns the deploymentVersion of each direct producer of a Unit that has one, in any environment.
func (s *State) ProducerVersions(u *Unit) records.Generations {
	versions := records.Generations{}
	for _, name := range slices.Concat(u.Producers(), u.ExternalProducers(), s.Roots.TemplateDependencies(u)) {
		owner, producer := s.LocateProducer(name)
		if owner == nil {
			continue
		}
		if version := owner.deploymentVersion(producer); version != 0 {
			versions[name] = version
		}
	}
	return versions
}

// deploymentVersion returns a number that changes with each deployment of a Unit that changed something, or 0 before the first.
// For a Unit that is only published, it follows the payload.
func (s *State) deploymentVersion(name string) int64 {
	u := s.Unit(name)
	if u == nil {
		return 0
	}
	if !u.Reconciles() {
		return versionNumber(u, "payload "+u.PayloadDigest())
	}
	receipt, _ := s.Receipt(name) // its own status reports an invalid one
	if receipt == nil {
		return 0
	}
	return changeVersion(u, receipt.Deployment)
}

// changeVersion returns the version number of a Unit's last deployment that changed something.
func changeVersion(u *Unit, d records.Deployment) int64 {
	return versionNumber(u, "change "+strconv.FormatInt(d.ChangeGeneration, 10))
}

// outputVersion returns a positive number that changes when an output may have changed. It is derived only from data that the branches
// already show, so it reveals nothing about a secret output.
func outputVersion(producer *Unit, receipt *Receipt, name string) int64 {
	version := "generation " + strconv.FormatInt(receipt.Deployment.OutputGeneration, 10)
	if recorded := receipt.Result.Path("outputs", name); !recorded.IsNull() {
		version = "value " + string(document.CanonicalJSON(recorded))
	}
	return versionNumber(producer, version)
}

// versionNumber hashes a version, together with the Unit's UID, to a positive number. A Unit that is deleted and created again
// therefore gets other numbers.
func versionNumber(producer *Unit, version string) int64 {
	sum := sha256.Sum256([]byte(producer.Metadata.UID + " " + version))
	return int64(binary.BigEndian.Uint64(sum[:])>>16) + 1
}
