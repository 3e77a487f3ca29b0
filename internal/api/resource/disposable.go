package resource

// RoutineTypes returns the Kubernetes kinds and Terraform resource types that ordinary releases replace, and that hold no data. A block
// suggests Policy.Disposable only for these and for virtual machines, so that nobody is advised to give up the guard of a database.
// Under ReviewDeletions, their replacement needs no review.
func RoutineTypes() []string {
	return []string{
		"ConfigMap",
		"Job",
		"aws_api_gateway_deployment",
		"aws_apigatewayv2_deployment",
		"aws_ecs_task_definition",
		"aws_lambda_layer_version",
		"local_file",
		"null_resource",
		"terraform_data",
		"time_sleep",
	}
}
