package adopt

import (
	"github.com/gitopsctr/gitopsctr/internal/scaffold/workflowfile"
)

// unitGraph returns the nodes that order the environments of the instances, and the empty ones.
func unitGraph(instances []*instance, empty []string) []*workflowfile.UnitNode {
	nodes := map[*instance]*workflowfile.UnitNode{}
	var all []*workflowfile.UnitNode
	for _, in := range instances {
		nodes[in] = &workflowfile.UnitNode{Environment: in.environment}
		all = append(all, nodes[in])
	}
	for _, in := range instances {
		for _, d := range in.dependencies {
			if producer := nodes[d.producer]; producer != nil {
				nodes[in].Producers = append(nodes[in].Producers, producer)
			}
		}
	}
	for _, name := range empty {
		all = append(all, &workflowfile.UnitNode{Environment: name})
	}
	return all
}
