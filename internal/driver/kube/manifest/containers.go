package manifest

// A Container identifies a container by its object and its name.
type Container struct {
	Object Key
	Name   string
}

// Images returns the image of each container that has one.
func (o Objects) Images() map[Container]string {
	images := map[Container]string{}
	for _, object := range o {
		for _, container := range ContainersIn(object.Content.Object) {
			name, _ := container["name"].(string)
			if image, _ := container["image"].(string); image != "" {
				images[Container{object.Key(), name}] = image
			}
		}
	}
	return images
}

// ContainersIn returns the containers and init containers at any depth of a value, so that it also finds those of custom resources.
func ContainersIn(value any) (containers []map[string]any) {
	switch value := value.(type) {
	case []any:
		for _, item := range value {
			containers = append(containers, ContainersIn(item)...)
		}
	case map[string]any:
		for key, child := range value {
			items, isList := child.([]any)
			if !isList || (key != "containers" && key != "initContainers") {
				containers = append(containers, ContainersIn(child)...)
				continue
			}
			for _, item := range items {
				if container, ok := item.(map[string]any); ok {
					containers = append(containers, container)
				}
			}
		}
	}
	return containers
}
