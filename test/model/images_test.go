package model

import (
	"context"
	"crypto/sha256"
	"fmt"
	"os"
	"path/filepath"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/drivertest"
)

// imageUnit returns an image that each environment builds for itself.
func imageUnit(env, name, setting string) string {
	return fmt.Sprintf("{apiVersion: unit.gitopsctr.io/v1, kind: OciImages, metadata: {name: %s}, spec: {source: {path: module}, "+
		"build: {dockerfile: Dockerfile, platform: linux/amd64, target: %s, args: {STAGE: %s}}, "+
		"publish: {targets: {main: {type: registry, repository: registry.invalid/app}}}}}", name, setting, env)
}

// imageOf returns the reference to the image of a Unit.
func imageOf(unit string) string {
	return "{fromArtifact: {unit: " + unit + ", name: containers, apiVersion: artifact.gitopsctr.io/v1, kind: ContainerImages, pointer: /images/main/uri}}"
}

func imageURI(content string) string {
	return fmt.Sprintf("registry.invalid/app@sha256:%x", sha256.Sum256([]byte(content)))
}

// imageKey is the key of the cloud under which a consumer's running image is stored.
func imageKey(env, unit string) string { return "image of " + env + "/" + unit }

// An imageBuilder simulates the driver of OciImages. The live value of its Unit is the content of the last build.
type imageBuilder struct {
	drivertest.Stub
	cloud *cloud
}

func (imageBuilder) Kind() string { return "OciImages" }

func (b imageBuilder) Reconcile(_ context.Context, u driver.Unit) (driver.Result, error) {
	file, err := os.ReadFile(filepath.Join(u.Checkout.Dir, u.Spec.Path("source", "path").Str(), "version"))
	if err != nil {
		return driver.Result{}, err
	}
	content := u.Spec.Path("build", "target").Str() + "+" + string(file) + "()"
	b.cloud.set(u.Environment+"/"+u.QualifiedName, 0, content)
	images, err := document.Decode("containers.yaml", fmt.Appendf(nil, "images: {main: {uri: %q}}", imageURI(content)))
	return driver.Result{Result: document.NewMap(), Artifacts: map[string]*document.Node{"containers": images}}, err
}
