package adopt

import "github.com/gitopsctr/gitopsctr/internal/scaffold"

// unitGraph returns the nodes that order the environments of the instances, and the empty ones.
func unitGraph(instances []*instance, empty []string) []*scaffold.UnitNode {
	nodes := map[*instance]*scaffold.UnitNode{}
	var all []*scaffold.UnitNode
	for _, in := range instances {
		nodes[in] = &scaffold.UnitNode{Environment: in.environment}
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
		all = append(all, &scaffold.UnitNode{Environment: name})
	}
	return all
}
