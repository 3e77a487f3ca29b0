package adopt

import "github.com/gitopsctr/gitopsctr/internal/scaffold"

// stages groups the environments of the instances in the order of deployment.
func stages(instances []*instance) [][]string {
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
	return scaffold.Stages(all)
}

// emptyStages orders environments that have no Units.
func emptyStages(environments []string) [][]string {
	var nodes []*scaffold.UnitNode
	for _, name := range environments {
		nodes = append(nodes, &scaffold.UnitNode{Environment: name})
	}
	return scaffold.Stages(nodes)
}
