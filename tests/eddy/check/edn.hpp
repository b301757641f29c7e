#pragma once

#include "tests/eddy/check/history.hpp"

// Reads the files that Maelstrom writes in EDN, Clojure's data format.

namespace eddy {

/// Reads an EDN value, such as Maelstrom's results.edn, as JSON. Keywords and symbols become
/// strings, without their leading colon and trailing question mark. All map keys become strings.
/// Lists, vectors and sets become arrays. Tags are dropped. Throws HistoryError.
Json read_edn(std::string_view text);

/// Whether the text of a history is Maelstrom's history.edn rather than JSON.
bool is_edn_history(std::string_view text);

/// Converts history.edn to history.jsonl, adding missing indices. Throws HistoryError.
std::string edn_to_jsonl(std::string_view edn_history);

}  // namespace eddy
