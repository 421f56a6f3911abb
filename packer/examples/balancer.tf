# The address for clients: a Network Load Balancer that leads to the primary.

resource "aws_lb" "writer" {
  name               = "orders-writer"
  internal           = true
  load_balancer_type = "network"
  subnets            = local.subnets
  security_groups    = [aws_security_group.balancer.id]

  # There is one primary, in one zone: without this the other zones lead nowhere.
  enable_cross_zone_load_balancing = true
}

# When no target is healthy, as in the seconds of a failover, a Network Load Balancer sends to all of them (fail-open):
# clients may then reach a replica. It is read_only, so nothing is lost, but they must take that error for a reason to
# connect anew. Flows that exist are not moved either: a primary that steps down ends its clients' connections for that reason.
resource "aws_lb_target_group" "writer" {
  name                   = "orders-writer"
  port                   = 3306
  protocol               = "TCP"
  vpc_id                 = local.vpc
  deregistration_delay   = 0
  connection_termination = true

  health_check {
    protocol            = "HTTP"
    port                = 8701
    path                = "/primary"
    matcher             = "200"
    interval            = 5
    timeout             = 2
    healthy_threshold   = 2
    unhealthy_threshold = 2
  }
}

resource "aws_lb_listener" "writer" {
  load_balancer_arn = aws_lb.writer.arn
  port              = 3306
  protocol          = "TCP"

  default_action {
    type             = "forward"
    target_group_arn = aws_lb_target_group.writer.arn
  }
}
