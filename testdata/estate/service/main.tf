variable "port" {
  type    = number
  default = 80
}

data "terraform_remote_state" "network" {
  backend   = "s3"
  workspace = terraform.workspace
  config = {
    bucket                      = "states"
    key                         = "network.tfstate"
    use_path_style              = true
    skip_credentials_validation = true
    skip_requesting_account_id  = true
  }
}

resource "aws_ssm_parameter" "address" {
  name           = "/${terraform.workspace}/address"
  type           = "String"
  insecure_value = "${data.terraform_remote_state.network.outputs.domain}:${var.port}"
}
