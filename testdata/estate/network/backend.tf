terraform {
  backend "s3" {
    bucket                      = "states"
    key                         = "network.tfstate"
    use_path_style              = true
    use_lockfile                = true
    skip_credentials_validation = true
    skip_requesting_account_id  = true
  }

  required_providers {
    aws = { source = "registry.terraform.io/hashicorp/aws" }
  }
}
