package ociimages

import (
	"fmt"
	"regexp"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/base/imageref"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/oci/dockerfile"
)

// publishedImages returns the registry targets whose repository is no reference.
func (s *spec) publishedImages() (images []driver.PublishedImage) {
	if s.Publish == nil {
		return nil
	}
	for _, target := range s.Publish.Targets {
		if target.Value.Repository != "" {
			images = append(images, driver.PublishedImage{Repository: shortRepository(target.Value.Repository), Tags: s.Publish.Tags,
				Selector: "name: containers, apiVersion: artifact.gitopsctr.io/v1, kind: ContainerImages, " +
					"pointer: /images/" + document.PointerToken(target.Name) + "/uri"})
		}
	}
	return images
}

// baseImages describes the unpinned bases of the Dockerfile in file.
func baseImages(file string, bases []dockerfile.Base) (images []driver.BaseImage) {
	for _, base := range bases {
		image := imageref.Parse(base.Text)
		if image.Name == base.Text {
			image.Tag = "latest"
		}
		images = append(images, driver.BaseImage{Repository: shortRepository(image.Name), Tag: image.Tag,
			Shown: file + ": " + base.String(), Pointer: "/build/dockerfile",
			Follow: func(producer, reference string) string { return followBaseFix(base, producer, reference) }})
	}
	return images
}

var (
	dockerHub     = regexp.MustCompile(`^(?:(?:index\.|registry-1\.)?docker\.io/)?(?:library/)?`)
	nonIdentifier = regexp.MustCompile(`\W+`)
)

// shortRepository returns the one spelling of a repository that leaves out Docker Hub's defaults.
func shortRepository(repository string) string { return dockerHub.ReplaceAllString(repository, "") }

// followBaseFix returns the edits that pass a producer's image to a FROM instruction.
func followBaseFix(base dockerfile.Base, producer, reference string) string {
	if base.Argument != "" {
		return fmt.Sprintf("set in build.args: %s: %s", base.Argument, reference)
	}
	argument := "BASE_" + strings.ToUpper(nonIdentifier.ReplaceAllString(producer, "_"))
	return fmt.Sprintf(`add "ARG %[1]s" before the first FROM, replace the image with ${%[1]s}, and set in build.args: %[1]s: %[2]s`, argument, reference)
}
