package rollout

import (
	"context"
	"fmt"
	"maps"
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/manifest"
)

// maskerOf returns a Masker for the Secrets that a pod's containers can read. It fails if one of them is unknown.
func maskerOf(ctx context.Context, s server, pod *corev1.Pod) (*driver.Masker, error) {
	var secrets manifest.Objects
	isRequired := secretsOf(pod)
	for _, name := range slices.Sorted(maps.Keys(isRequired)) {
		id := manifest.ID{APIVersion: "v1", Kind: "Secret", Namespace: pod.Namespace, Name: name}
		switch live, err := s.Get(ctx, id); {
		case err != nil:
			return nil, fmt.Errorf("redacting it needs the permission to get %s: %w", id, err)
		case live != nil:
			secrets = append(secrets, manifest.Object{ID: id, Content: live})
		case isRequired[name]:
			return nil, fmt.Errorf("it cannot be redacted, because %s does not exist", id)
		}
	}
	return driver.NewMasker(secrets.SecretValues()...), nil
}

// secretsOf returns the names of the Secrets in a pod's variables and volumes, and whether the pod requires each.
func secretsOf(pod *corev1.Pod) map[string]bool {
	isRequired := map[string]bool{}
	add := func(name string, optional *bool) {
		isRequired[name] = isRequired[name] || optional == nil || !*optional
	}
	for _, c := range slices.Concat(pod.Spec.InitContainers, pod.Spec.Containers) {
		for _, variable := range c.Env {
			if from := variable.ValueFrom; from != nil && from.SecretKeyRef != nil {
				add(from.SecretKeyRef.Name, from.SecretKeyRef.Optional)
			}
		}
		for _, from := range c.EnvFrom {
			if from.SecretRef != nil {
				add(from.SecretRef.Name, from.SecretRef.Optional)
			}
		}
	}
	for _, volume := range pod.Spec.Volumes {
		if volume.Secret != nil {
			add(volume.Secret.SecretName, volume.Secret.Optional)
		}
		if volume.Projected == nil {
			continue
		}
		for _, source := range volume.Projected.Sources {
			if source.Secret != nil {
				add(source.Secret.Name, source.Secret.Optional)
			}
		}
	}
	return isRequired
}
