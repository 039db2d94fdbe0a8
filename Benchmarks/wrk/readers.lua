-- Asks for PATH again and again, as somebody who reads as fast as they can. Each # in it becomes another number each time, so that no answer is
-- kept. With BODY it is sent by POST. Whoever is asked to wait does so.
local path, body, number, pause = os.getenv("PATH_ASKED"), os.getenv("BODY"), 0, 0
-- Packed, as browsers want it.
local headers = { ["Content-Type"] = "application/json", ["Accept-Encoding"] = "gzip" }

function request()
  number = number + 1
  return wrk.format(body and "POST" or "GET", (path:gsub("#", tostring(number))), headers, body)
end

function response(status)
  pause = status == 429 and 100 or 0
end

function delay()
  return pause
end

function done(summary, latency)
  io.write(string.format("answers %d, refused %d, errors %d\n", summary.requests, summary.errors.status,
    summary.errors.connect + summary.errors.read + summary.errors.write + summary.errors.timeout))
end
