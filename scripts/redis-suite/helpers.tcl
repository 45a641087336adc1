# Procedures for patched tests. They are appended to the suite's harness.

# The reasons of the patched lines that the current test has run.
set ::patches {}

proc note_patch {reason} {
    lappend ::patches $reason
    return
}

# Returns a suffix for the test's name, and forgets the reasons.
proc take_patches {} {
    set reasons [lsort -unique $::patches]
    set ::patches {}
    if {$reasons ne {}} { return " <patched: $reasons>" }
}

# The server's process id. Fails while it is down or loading.
proc ready_pid {} {
    set client [redis $::host $::port]
    try {
        $client dbsize
        status $client process_id
    } finally {
        $client close
    }
}

# Replaces DEBUG LOADAOF. After SHUTDOWN, server.mjs starts a new process with the log on.
proc restart_from_log {} {
    set old [s process_id]
    set appendonly [lindex [r config get appendonly] 1]
    # A start would prefer a newer saved file to the log.
    file delete [file join [lindex [r config get dir] 1] dump.rdb]
    catch {r shutdown nosave}
    wait_for_condition 600 100 {
        ![catch ready_pid pid] && $pid != $old
    } else {
        fail "the server did not restart"
    }
    reconnect
    r config set appendonly $appendonly
}
