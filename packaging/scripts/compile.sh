# Without its compiled form the agent only starts slower.
env -i /usr/lib/hostkeel/node /usr/lib/hostkeel/compile.mjs >/dev/null 2>&1 || true
