/**
 * The end of HAProxy's script, if there is a pooler (docs/internals/pooler.md). While the primary refuses new connections, PgBouncer
 * closes each server connection as its transaction ends, and the next one waits in the router's hold. Pure.
 */

/** Of a server connection, at other times. */
export const lifetimeSeconds = 3_600;

/** HAProxy's checks tell each agent this map's one value. The script changes it in memory. */
export const stateText = 'drained no\n';

export const poolerScript = String.raw`
local consolePath, statePath = os.getenv("POOLER_CONSOLE"), os.getenv("POOLER_STATE")

-- Reads until PgBouncer is ready for a command. Returns the rows, each by its columns' names.
local function readAnswer(socket)
  local names, rows = {}, {}
  while true do
    local kind, length = string.unpack(">c1I4", (assert(socket:receive(5))))
    local body, at = length > 4 and assert(socket:receive(length - 4)) or "", 3
    if kind == "Z" then return rows end
    if kind == "E" then error("PgBouncer: " .. body:gsub("\0", " ")) end
    if kind == "T" then
      for column = 1, string.unpack(">I2", body) do
        names[column], at = string.unpack("z", body, at)
        at = at + 18
      end
    elseif kind == "D" then
      local row = {}
      for _, name in ipairs(names) do
        local size = math.max(string.unpack(">i4", body, at), 0)
        row[name], at = body:sub(at + 4, at + 3 + size), at + 4 + size
      end
      rows[#rows + 1] = row
    end
  end
end

local function ask(socket, kind, body)
  assert(socket:send(kind .. string.pack(">I4", #body + 4) .. body))
  return readAnswer(socket)
end

-- Returns the server connections that end with a transaction: not those of session_users. A pooler that does not run has none, and starts with its usual lifetime.
local function setLifetime(seconds)
  local socket = core.tcp()
  socket:settimeout(2)
  local ok, result = pcall(function()
    if not socket:connect("unix@" .. consolePath) then return {} end
    ask(socket, "", string.pack(">I4zzzzx", 3 << 16, "user", "pgbouncer", "database", "pgbouncer"))
    ask(socket, "Q", "SET server_lifetime = " .. seconds .. "\0")
    local modes, connections = {}, {}
    for _, user in ipairs(ask(socket, "Q", "SHOW USERS\0")) do modes[user.name] = user.pool_mode end
    for _, connection in ipairs(ask(socket, "Q", "SHOW SERVERS\0")) do
      if modes[connection.user] ~= "session" then connections[#connections + 1] = connection end
    end
    return connections
  end)
  socket:close()
  return assert(ok and result, result)
end

-- An agent that is silent, as in its restart, announces nothing. A worker that a reload has replaced checks no more.
local function isRefused()
  if primary or not lastPrimary or core.get_info().Stopping == 1 then return false end
  return (server("primary", lastPrimary):get_stats().check_status or ""):find("L7STS") ~= nil
end

local isLowered = true -- An earlier worker may have ended in between.
local emptyLooks = 0

repeatEvery(tickMs, function()
  if isRefused() then
    isLowered = true
    local looks = emptyLooks + 1
    for _, connection in ipairs(setLifetime(0)) do
      if connection.state ~= "new" or connection.tls ~= "" then looks = 0 end
    end
    emptyLooks = looks
    -- A login that has just passed the router looks like one that is held.
    core.set_map(statePath, "drained", emptyLooks >= 3 and "yes" or "no")
  elseif isLowered then
    emptyLooks = 0
    core.set_map(statePath, "drained", "no")
    setLifetime(${lifetimeSeconds})
    isLowered = false
  end
end)
`;
