terraform {
  backend "local" {}
}

variable "host" {
  type = string
}

# terraform_data is built into terraform and tofu: it needs no provider and makes nothing outside of the state.
resource "terraform_data" "network" {
  input = var.host
}

output "url" {
  value = "https://${terraform_data.network.output}"
}
