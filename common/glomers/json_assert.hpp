#pragma once

// Keeps the assertions of nlohmann/json in release builds. Without them, a typo as in
// request.body["ehco"] is undefined behaviour. This must come before nlohmann/json, so CMake
// includes it first in every source that links glomers::common.

#ifdef NLOHMANN_JSON_VERSION_MAJOR
#error "include the glomers headers before nlohmann/json, or link the CMake target glomers::common"
#endif

namespace glomers {

/// Prints the failed condition and its likely cause, and aborts.
[[noreturn]] void fail_json_assertion(const char* condition) noexcept;

}  // namespace glomers

#ifndef JSON_ASSERT
#define JSON_ASSERT(condition) ((condition) ? void() : ::glomers::fail_json_assertion(#condition))
#endif
