# A Pulsar cluster of three, with all that it needs in an empty account. docs/pulsar/start.md goes through it.
# The region and the credentials come from the environment, as for the AWS CLI.

locals {
  services = yamldecode(var.configuration == null ? yamldecode(file("${path.module}/user-data.yaml")).write_files[0].content : file(var.configuration)).services

  # Clients get the plain ports while the brokers' option tls keeps them open. Terraform reads YAML's off as false.
  is_plain = contains(["open", "off", "false"], try(local.services.broker.options.tls.plain, tostring(local.services.broker.options.tls), "closed"))
  ports    = local.is_plain ? [6650, 8080] : [6651, 8443]
  # Otherwise they use the proxies, if there are any.
  is_proxied = !local.is_plain && contains(keys(local.services), "pulsar-proxy")
}

module "network" {
  source     = "../modules/network"
  name       = var.name
  zones      = var.zones
  cloudwatch = var.cloudwatch
  sts        = false
}

module "pulsar" {
  source        = "../modules/cluster"
  name          = var.name
  network       = module.network
  image         = var.image
  image_rollout = var.image_rollout
  ssh           = var.public_key != null
  public_key    = var.public_key
  instance_type = var.instance_type
  root_gb       = var.root_gb
  user_data     = replace(file("${path.module}/user-data.yaml"), "events", var.name)
  policy        = replace(file("${path.module}/policy.json"), "events", var.name)
  cloudwatch    = var.cloudwatch ? { topic = var.alarm_topic } : null
  secret        = { name = "${var.name}/pulsar", keys = ["peer"], private_keys = ["pulsar-tokens"] }

  member_ports = merge(
    { agent = 8701, zookeeper = 2181, follower = 2888, election = 3888, bookie = 3181, kept_bookie = 3182 },
    { broker = 6650, web = 8080, broker_tls = 6651, web_tls = 8443, proxy_tls = 6661, proxy_web_tls = 8453 },
  )

  configuration = var.configuration == null ? null : {
    text       = replace(file(var.configuration), "/(?m)^(  name: |  credentials: )events([/\\s])/", "$${1}${var.name}$${2}")
    store      = var.configuration_store
    managed_by = var.configuration_managed_by
  }

  volumes = {
    f = { path = "/var/lib/bookkeeper", gb = var.data_gb, throughput = var.data_throughput, iops = var.data_iops }
    g = { path = "/var/lib/zookeeper", gb = 20 }
  }

  # Without proxies, a client looks its topic up through the balancer, and then connects to the broker that has it.
  balancer_name = "${var.name}-brokers"
  targets       = local.is_proxied ? { proxy = { port = 6661 }, admin = { port = 8453 } } : { broker = { port = local.ports[0] }, web = { port = local.ports[1] } }
  listeners     = zipmap(local.ports, local.is_proxied ? ["proxy", "admin"] : ["broker", "web"])
  direct_ports  = local.is_proxied ? [] : local.ports
}

# Refuses a plan that replaces the subnets or the secret. It stands outside the modules, because their own
# prevent_destroy is void when they are renamed.
resource "terraform_data" "guard" {
  triggers_replace = module.pulsar.irreplaceable

  # Stays null in the state of a cluster from before TLS was the default.
  input = "tls"

  lifecycle {
    prevent_destroy = true
    ignore_changes  = [input]

    # The brokers of such a cluster keep their plain ports, and its clients use them, unless the option says otherwise.
    postcondition {
      condition     = self.input != null || can(local.services.broker.options.tls)
      error_message = "This plan would move the load balancer to the TLS ports, and cut off plain clients. In the cluster's own configuration, give the broker the option tls: { plain: open } to keep 6650 and 8080, or tls: { plain: closed } if its clients have TLS already. See docs/pulsar/security.md."
    }
  }
}
