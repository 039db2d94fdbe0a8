-- Searches posts by the Mastodon API, for each text of QUERIES in turn. Commas separate the texts.
local requests, number = {}, 0

function init()
  for text in os.getenv("QUERIES"):gmatch("[^,]+") do
    requests[#requests + 1] = wrk.format("GET", "/api/v2/search?type=statuses&q=" .. text:gsub(" ", "+"))
  end
end

function request()
  number = number % #requests + 1
  return requests[number]
end
