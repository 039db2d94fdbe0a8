-- Posts the same message again and again: BODY as JSON, with the token of whoever posts.
wrk.method = os.getenv("METHOD") or "POST"
wrk.headers["Content-Type"] = "application/json"
if os.getenv("TOKEN") then wrk.headers["Authorization"] = "Bearer " .. os.getenv("TOKEN") end
wrk.body = os.getenv("BODY")
-- With COOKIE, the requests are those of a member's browser.
if os.getenv("COOKIE") then
  wrk.headers["Cookie"], wrk.headers["Accept-Encoding"], wrk.headers["Sec-Fetch-Site"] = os.getenv("COOKIE"), "gzip", "same-origin"
end
-- With FRESH, each request has another address, for which the server has no page yet.
if os.getenv("FRESH") then
  local number = 0
  function request()
    number = number + 1
    return wrk.format(nil, wrk.path .. "?n=" .. number)
  end
end
