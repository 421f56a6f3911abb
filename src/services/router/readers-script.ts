/** The part of HAProxy's script that closes the connections to a replica whose rows are too old. Pure. */
import type { Upstream } from './options.ts';

/** For how long an agent must have said that its replica is stale, so that one slow transaction closes nothing; s. */
const staleSeconds = 5;

/** Beyond `max_lag`, for how long nobody may vouch for a replica. An agent's restart takes less, even on a busy host; s. */
const unknownSeconds = 120;

export const readersScript = ({ agentPort, names }: Upstream, maxLagMs: number): string => {
  const query = new URLSearchParams({ lag: `${maxLagMs}ms`, connections: 'open', ...names });
  return String.raw`
-- The status of the agent's answer: 200 for current rows, 410 for stale ones. Any other, or none, tells nothing.
local function askAgent(address)
  local socket = core.tcp()
  socket:settimeout(2)
  local _, line = pcall(function()
    assert(socket:connect(address, ${agentPort}))
    assert(socket:send("GET /replica?${query} HTTP/1.0\r\n\r\n"))
    return socket:receive("*l")
  end)
  socket:close()
  return tostring(line):match("^HTTP/%S+ (%d+)")
end

local function readersVerdict(address)
  local stats = server("replicas", address):get_stats()
  if stats.scur == 0 then return "200" end
  -- The writes have gone to the other cluster.
  if stats.weight == 0 then return "410" end
  -- A worker that a reload has replaced checks no more, and still has its connections.
  if stats.status == "UP" and core.get_info().Stopping ~= 1 then return "200" end
  return askAgent(address)
end

local doubts = {} -- an address -> the instants since which nobody vouches for it, and since which it is stale

repeatEvery(1000, function()
  local before, addresses = doubts, {}
  for address in pairs(slots) do addresses[#addresses + 1] = address end
  doubts = {}
  for _, address in ipairs(addresses) do
    local verdict = slots[address] and readersVerdict(address)
    -- The member may have gone while its agent was asked.
    if slots[address] and verdict ~= "200" then
      local doubt = before[address] or { unknown = now() }
      if verdict == "410" then doubt.stale = doubt.stale or now() end
      local isStale = verdict == "410" and now() - doubt.stale >= ${staleSeconds}
      if isStale or now() - doubt.unknown >= ${maxLagMs / 1_000 + unknownSeconds} then
        server("replicas", address):shut_sess()
        core.log(core.notice, "closed the readers of " .. address .. (isStale and ": its rows are too old" or ": its lag is unknown"))
      end
      doubts[address] = doubt
    end
  end
end)
`;
};
