package s3frontend

import (
	"cmp"
	"fmt"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/bmatcuk/doublestar/v4"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/oci/registry"
)

// A spec is the spec of a FrontendS3Cloudfront Unit.
type spec struct {
	Source *resource.Source `json:"source"`
	Inputs struct {
		// Bundle is REPOSITORY@DIGEST.
		Bundle       string         `json:"bundle"`
		Bucket       string         `json:"bucket"`
		Distribution string         `json:"distributionId"`
		URL          string         `json:"url"`
		Runtime      *document.Node `json:"runtimeConfig"`
	} `json:"inputs"`
	Pull struct {
		Credentials registry.CredentialProvider `json:"credentialProvider"`
	} `json:"pull"`
	DeletionPolicy resource.DeletionPolicy `json:"deletionPolicy"`
	Headers        headerRules             `json:"headers"`
	KeepAssets     *time.Duration          `json:"keepAssets"`
	KeepPaths      []string                `json:"keepPaths"`

	// Repository and Digest are the parts of Inputs.Bundle. setBundle sets them.
	Repository registry.Repository
	Digest     string
}

// keepAssets returns how long the assets of a replaced release stay in the bucket.
func (s spec) keepAssets() time.Duration { return *cmp.Or(s.KeepAssets, new(defaultKeepAssets)) }

// keeps reports whether keepPaths protects an object.
func (s spec) keeps(key string) bool {
	return key != retainedName && slices.ContainsFunc(s.KeepPaths, func(glob string) bool {
		return doublestar.MatchUnvalidated(glob, key) || doublestar.MatchUnvalidated(glob+"/**", key)
	})
}

// published describes the site for its Receipt.
func (s spec) published() published {
	p := published{Bundle: s.Inputs.Bundle, ArtifactDigest: s.Digest, URL: cmp.Or(s.Inputs.URL, "s3://"+s.Inputs.Bucket)}
	if s.Inputs.Runtime != nil {
		p.RuntimeConfigHash = resource.ContentHash(document.EncodeJSON(s.Inputs.Runtime))
	}
	return p
}

// result is status.result of a Receipt.
type result struct {
	Published published `json:"published"`
}

// published records the release that the bucket holds.
type published struct {
	Bundle            string `json:"bundle"`
	ArtifactDigest    string `json:"artifactDigest"`
	RuntimeConfigHash string `json:"runtimeConfigHash"`
	URL               string `json:"url"`
}

// parseSpec decodes and checks a spec. It skips the inputs that are absent or unresolved, which a desired spec never has.
func parseSpec(n *document.Node) (spec, error) {
	s := document.As[spec](n)
	literals := document.As[struct {
		Inputs document.Table[*string] `json:"inputs"`
	}](n)
	for _, input := range literals.Inputs {
		if input.Value != nil && *input.Value == "" {
			return s, driver.Invalid("/inputs/"+input.Name, "is empty", "give it a value")
		}
	}
	if err := s.Headers.check(); err != nil {
		return s, err
	}
	for i, glob := range s.KeepPaths {
		if !isPattern(glob) {
			return s, driver.Invalid(fmt.Sprintf("/keepPaths/%d", i), fmt.Sprintf("%q is not a pattern of objects in the bucket", glob),
				"write a glob without a leading or trailing slash, such as uploads/**")
		}
	}
	if strings.ContainsAny(s.Inputs.Bucket, "/ ") && !strings.HasPrefix(s.Inputs.Bucket, "arn:") {
		return s, driver.Invalid("/inputs/bucket", fmt.Sprintf("%q is not a bucket name", s.Inputs.Bucket), "write the name without s3:// or a path")
	}
	if s.Inputs.Bundle != "" {
		if err := s.setBundle(s.Inputs.Bundle); err != nil {
			return s, err
		}
	}
	if s.Inputs.URL != "" {
		return s, checkURL(s.Inputs.URL)
	}
	return s, nil
}

// setBundle parses REPOSITORY@DIGEST and makes it the spec's bundle.
func (s *spec) setBundle(uri string) (err error) {
	repository, digest, _ := strings.CutLast(uri, "@")
	if !registry.IsDigest(digest) {
		return driver.Invalid("/inputs/bundle", fmt.Sprintf("%q names no bundle by digest", uri),
			"write REPOSITORY@sha256:DIGEST, or read it from the artifact of a ViteOciBundle Unit")
	}
	if s.Repository, err = registry.ParseRepository(repository); err != nil {
		return driver.Invalid("/inputs/bundle", err.Error(), "write REPOSITORY@sha256:DIGEST, without a tag")
	}
	if _, ok := registry.ECRRegion(s.Repository.Host); s.Pull.Credentials.ECR() && !ok {
		return driver.Invalid("/inputs/bundle", s.Repository.Host+" is not an ECR registry, but the credential provider is aws-ecr",
			"remove pull.credentialProvider, or take a bundle from ECR")
	}
	s.Inputs.Bundle = uri
	s.Digest = digest
	return nil
}

func checkURL(text string) error {
	if u, err := url.Parse(text); err != nil || !isSiteURL(u) {
		return driver.Invalid("/inputs/url", fmt.Sprintf("%q is not a site URL", text),
			"write https://HOST, without a user, a query or a fragment")
	}
	return nil
}

func isSiteURL(u *url.URL) bool {
	isHTTP := u.Scheme == "https" || u.Scheme == "http"
	hasExtras := u.User != nil || u.RawQuery != "" || u.Fragment != ""
	return isHTTP && u.Host != "" && !hasExtras
}

// checkRequiredInputs returns an error if inputs is present but lacks the bundle or the bucket.
func checkRequiredInputs(inputs *document.Node) error {
	for _, name := range []string{"bundle", "bucket"} {
		if !inputs.IsNull() && inputs.Get(name).IsNull() {
			return driver.Invalid("/inputs", fmt.Sprintf("missing field %q", name), "add it: a string or a reference")
		}
	}
	return nil
}

// Analyze implements driver.Driver.
func (d *Driver) Analyze(s driver.Subject) driver.Analysis {
	spec, err := parseSpec(s.Spec)
	if err == nil {
		err = checkRequiredInputs(s.Spec.Get("inputs"))
	}
	analysis := driver.Analysis{Invalid: err, ManualTeardown: spec.DeletionPolicy.Or(d.options.EmptyBucket) == resource.DeleteManually,
		HarmlessTeardown: spec.DeletionPolicy == resource.OrphanResources,
		Retention:        spec.DeletionPolicy.Retention(d.options.EmptyBucket, resource.EmptyBucketsVariable)}
	if spec.Inputs.Bucket != "" { // two Units with one bucket would remove each other's files
		analysis.Claim = new(spec.claim())
	}
	return analysis
}

// claim returns the Unit's exclusive claim on its bucket.
func (s spec) claim() driver.Claim {
	return driver.Claim{Key: "s3 bucket " + s.Inputs.Bucket, Shown: "the S3 bucket " + s.Inputs.Bucket, Pointer: "/inputs/bucket"}
}
