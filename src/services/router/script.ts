/**
 * The Lua script that HAProxy loads. It does what the configuration cannot say: members change without a reload, because an old
 * worker checks no servers; connections wait for a server; and writers' connections end only once another server is the primary,
 * so that a slow or restarting agent disconnects no client.
 */

import type { WireProtocol } from '../../model/replicated.ts';

/** The script's variable with the message for a client. */
const message = 'text';

/** How a client is told that message. */
const refusals = {
  mysql: {
    comment:
      "An error packet in place of the server's greeting. 1053 is the error of a server that shuts down, after which clients retry.",
    code: `applet:send(string.pack("<I3BBI2", #${message} + 3, 0, 255, 1053) .. ${message})`,
  },
  postgresql: {
    comment:
      'Declines encryption, then answers the startup message with 57P03, the error of a server that is starting.',
    code: `for _ = 1, 3 do
      local head = applet:receive(8)
      if not head or #head < 8 then return end
      local length = string.unpack(">I4", head)
      if length > 8 then
        applet:receive(math.min(length - 8, 10000))
        local fields = string.pack("zzzzx", "SFATAL", "VFATAL", "C57P03", "M" .. ${message})
        return applet:send(string.pack(">c1I4", "E", #fields + 4) .. fields)
      end
      applet:send("N")
    end`,
  },
} as const;

const oneList = `  local file, listed = io.open(membersPath), {}
  if not file then return end
  for line in file:lines() do
    if line:match("^[%d.]+$") then listed[line] = true end
  end
  file:close()`;

const twoLists = `  local listed = {} -- an address -> a bit for each cluster that lists it
  for bit, path in ipairs({ membersPath, membersPath .. ".standby" }) do
    local file = io.open(path)
    if file then
      for line in file:lines() do
        if line:match("^[%d.]+$") then listed[line] = (listed[line] or 0) | bit end
      end
      file:close()
    end
  end
  -- Reads stay in the primary's cluster: the other's replicas do not know how far it is behind.
  local open = listed[lastPrimary] or 3
  for address, clusters in pairs(listed) do
    if not slots[address] then add(address) end
    server("replicas", address):set_weight(clusters & open ~= 0 and "1" or "0")
  end`;

export const scriptFor = (
  protocol: WireProtocol,
  hasStandby: boolean,
): string => String.raw`-- Written by hostkeel; changes are undone.
local membersPath, holdSeconds = os.getenv("ROUTER_MEMBERS"), tonumber(os.getenv("ROUTER_HOLD"))
local tickMs = 50

local slots = {} -- a member's address -> the name of its server in both backends
local primary, lastPrimary -- addresses
local primarySeen, memberAdded = 0, 0 -- instants
local replicas, claims = 0, 0

local function now()
  local time = core.now()
  return time.sec + time.usec / 1e6
end

local function server(backend, address)
  return core.backends[backend].servers[slots[address]]
end

local function add(address)
  local taken, n = {}, 1
  for _, name in pairs(slots) do taken[name] = true end
  while taken["member" .. n] do n = n + 1 end
  slots[address], memberAdded = "member" .. n, now()
  for _, backend in ipairs({ "primary", "replicas" }) do
    local added = server(backend, address)
    added:set_addr(address)
    added:set_ready()
    added:check_force_down() -- Otherwise it is up until its first check.
  end
end

local function remove(address)
  server("primary", address):set_weight("0")
  server("primary", address):shut_sess()
  server("primary", address):set_maint()
  server("replicas", address):shut_sess()
  server("replicas", address):set_maint()
  if lastPrimary == address then primary, lastPrimary = nil, nil end
  slots[address] = nil
end

local function readMembers()
${hasStandby ? twoLists : oneList}
  for address in pairs(slots) do
    if not listed[address] then remove(address) end
  end
  for address in pairs(listed) do
    if not slots[address] then add(address) end
  end
end

-- Only the one member that passes its check has a weight, so writes never go to two.
local function choosePrimary()
  local found = {}
  for address in pairs(slots) do
    if server("primary", address):get_stats().status == "UP" then found[#found + 1] = address end
  end
  claims = #found
  local chosen = claims == 1 and found[1] or nil
  if chosen then primarySeen = now() end
  if chosen == primary then return end
  if primary then server("primary", primary):set_weight("0") end
  if chosen then
    if lastPrimary and lastPrimary ~= chosen then server("primary", lastPrimary):shut_sess() end
    server("primary", chosen):set_weight("1")
    lastPrimary = chosen
  end
  primary = chosen
  core.log(core.notice, chosen and "the primary is " .. chosen or "no primary: new connections wait")
end

local function repeatEvery(ms, work)
  core.register_task(function()
    while true do
      local ok, failure = pcall(work)
      if not ok then core.log(core.err, tostring(failure)) end
      core.msleep(ms)
    end
  end)
end

repeatEvery(1000, readMembers)
repeatEvery(tickMs, function()
  choosePrimary()
  replicas = core.backends.replicas:get_stats().act
end)

-- Sets txn.backend to the first of the wanted backends that has a server. It sleeps first, for the counts are a tick old.
core.register_action("hold", { "tcp-req" }, function(txn, wanted)
  local deadline = now() + holdSeconds
  repeat
    core.msleep(tickMs)
    if wanted:find("replicas") and replicas > 0 then return txn:set_var("txn.backend", "replicas") end
    if wanted:find("primary") and primary then return txn:set_var("txn.backend", "primary") end
  until now() >= deadline
end, 1)

-- ${refusals[protocol].comment}
for _, role in ipairs({ "primary", "replica" }) do
  core.register_service("no_" .. role, "tcp", function(applet)
    local ${message} = string.format("hostkeel router: no %s within %g s; run agent status on a database host", role, holdSeconds)
    ${refusals[protocol].code}
  end)
end

-- It stays ready through a failover, so that a load balancer keeps sending it the connections that it holds.
core.register_service("ready", "http", function(applet)
  -- The agent gives a router that has just started the time for its first checks.
  while applet.qs == "settled" and not primary and now() - memberAdded < 1 do core.msleep(tickMs) end
  local body = string.format('{"primary":"%s","claims":%d,"replicas":%d,"lastPrimary":"%s","settings":"%s"}\n',
    primary or "", claims, replicas, lastPrimary or "", os.getenv("ROUTER_SETTINGS"))
  applet:set_status(now() - primarySeen < holdSeconds and 200 or 503)
  applet:add_header("content-type", "application/json")
  applet:add_header("content-length", #body)
  applet:start_response()
  applet:send(body)
end)
`;
