rm -f /usr/lib/hostkeel/*.cache /usr/lib/hostkeel/*.cache.new
