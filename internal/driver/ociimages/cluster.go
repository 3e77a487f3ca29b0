package ociimages

import (
	"context"

	"github.com/google/go-containerregistry/pkg/name"
	"github.com/google/go-containerregistry/pkg/v1/tarball"

	"github.com/gitopsctr/gitopsctr/internal/driver"
)

// load imports the image into a kind or minikube cluster. It uses an archive, so the image need not be in a Docker engine.
func (s *session) load(ctx context.Context, img *image, target localTarget) error {
	if err := s.writeArchive(img); err != nil {
		return err
	}
	s.access.Logf("LOAD    %s into %s", s.spec.Local, target)
	c := s.command("kind load", "kind", "load", "image-archive", img.archive, "--name", target.Cluster)
	if target.Type == "minikube" {
		c = s.command("minikube image load", "minikube", "--profile", target.Cluster, "image", "load", img.archive)
	}
	c.Install = "install " + c.Path + ", or remove the target " + target.Name
	return c.Run(ctx)
}

// writeArchive writes the image to a file in the format of docker save and sets img.archive, unless it is set already.
func (s *session) writeArchive(img *image) error {
	if img.archive != "" {
		return nil
	}
	fail := func(err error) error {
		return &driver.Error{Op: "write an archive of the image", Detail: s.access.Redact(err.Error()), Err: err}
	}
	single, err := img.single()
	if err != nil {
		return fail(err)
	}
	tag, err := name.NewTag(s.spec.Local)
	if err != nil {
		return fail(err)
	}
	path := s.temp("archive.tar")
	if err := tarball.WriteToFile(path, tag, single); err != nil {
		return fail(err)
	}
	img.archive = path
	return nil
}
