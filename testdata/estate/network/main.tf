variable "domain" {
  type    = string
  default = "unset"
}

resource "aws_ssm_parameter" "domain" {
  name           = "/${terraform.workspace}/domain"
  type           = "String"
  insecure_value = var.domain
}

output "domain" {
  value = aws_ssm_parameter.domain.insecure_value
}
