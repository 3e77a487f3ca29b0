package resource

import (
	"testing"

	"github.com/google/go-cmp/cmp"
)

func TestPointersThatCanNeverExist(t *testing.T) {
	t.Parallel()
	images := GVK{ArtifactAPI, "ContainerImages"}
	for _, tt := range []struct {
		name string
		got  error
		want string // "" can exist
	}{
		{"whole result", CheckResultPointer("Terraform", nil, ""), ""},
		{"an output", CheckResultPointer("Terraform", nil, "/outputs/vpc/subnets/0/id"), ""},
		{"what was applied", CheckResultPointer("Terraform", nil, "/applied/sourceRevision"), ""},
		{"a misspelt key", CheckResultPointer("Terraform", nil, "/output/vpc"), `JSON Pointer "/output/vpc": at "output": is not there; available keys: applied, outputs`},
		{"below a text", CheckResultPointer("Terraform", nil, "/applied/path/x"), `JSON Pointer "/applied/path/x": at "x": there is nothing below that place`},
		{"a kind without result", CheckResultPointer("OciImages", nil, "/images"), `JSON Pointer "/images": at "images": there is nothing below that place`},
		{"one of two results", CheckResultPointer("KubernetesManifests", nil, "/observed/application"), ""},
		{"an item of a list", CheckResultPointer("KubernetesManifests", nil, "/applied/inventory/0/name"), ""},
		{"no index", CheckResultPointer("KubernetesManifests", nil, "/applied/inventory/first"), `JSON Pointer "/applied/inventory/first": at "first": is not there; available keys: 0`},
		{"neither of two results", CheckResultPointer("KubernetesManifests", nil, "/delivered"), `JSON Pointer "/delivered": at "delivered": is not there; available keys: applied, observed`},
		{"an artifact's value", CheckArtifactPointer(images, "", nil, "/images/app/uri"), ""},
		{"an artifact's producer", CheckArtifactPointer(images, "", nil, "/producer/inputHash"), ""},
		{"an artifact's schema line", CheckArtifactPointer(images, "", nil, "/$schema"), `JSON Pointer "/$schema": at "$schema": is not there; available keys: apiVersion, images, kind, metadata, producer`},
		{"an image's digest", CheckArtifactPointer(images, "", nil, "/images/app/digest"), ""},
		{"no part of an image", CheckArtifactPointer(images, "", nil, "/images/app/id"), `JSON Pointer "/images/app/id": at "id": is not there; available keys: digest, path, registry, repository, tag, uri`},
		{"another artifact", CheckArtifactPointer(GVK{ArtifactAPI, "Charts"}, "", nil, ""), "artifact.gitopsctr.io/v1/Charts is not a supported artifact type"},
		{"a variable", CheckSpecPointer("Terraform", "/terraform/variables/x/y"), ""},
		{"a fingerprint", CheckSpecPointer("Terraform", "/resolvedInputs/receipts/net"), ""},
		{"metadata", CheckSpecPointer("Terraform", "/metadata"), `JSON Pointer "/metadata": at "metadata": is not there; available keys: dependsOn, env, gitInRoot, inputs, prepare, rerunAfter, resolvedInputs, retry, secretEnv, source, terraform, timeout`},
		{"helm or plain", CheckSpecPointer("KubernetesManifests", "/materialize/values/a"), ""},
		{"no pointer", CheckSpecPointer("Terraform", "x"), `JSON Pointer "x": must be empty or start with "/"`},
	} {
		got := ""
		if tt.got != nil {
			got = tt.got.Error()
		}
		if diff := cmp.Diff(tt.want, got); diff != "" {
			t.Errorf("%s (-want +got):\n%s", tt.name, diff)
		}
	}
}
