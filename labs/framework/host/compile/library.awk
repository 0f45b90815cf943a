# library.awk: functions that recognise a student's uses of the library in labs/framework/lib/.
# Runs after declared-symbols.awk.
#
# A name refers to the library only in files that include the lib/ header that declares
# it. Other files are free to use the same name for their own helpers.

# Returns whether the source of `object` includes a lib/ header that declares `name`.
function is_library_name(object, name,    dependencies, text, paths, i) {
    if (!dependencies_read[object]++) {
        dependencies = object ".d"
        while ((getline text <dependencies) > 0)
            for (i = split(text, paths, " "); i > 0; i--)
                if (match("/" paths[i], /\/lib\/[a-z_]+\.h$/))
                    includes[object, substr(paths[i], RSTART)] = 1
        close(dependencies)
    }
    return name in library_header_of && (object, library_header_of[name]) in includes
}

# Returns whether `name`, which `object` defines, is a table of handlers such as
# register_protocol. Given such a table, the library defines the program's entry points.
function is_handler_table(object, name, is_precompiled) {
    return name ~ /_protocol$/ && (is_precompiled || is_library_name(object, name))
}

# Returns the names in a list that archive-library.sh wrote, each preceded by a space.
function library_list(file,    path, name, result) {
    path = kit "/lib/" file
    while ((getline name <path) > 0)
        result = result " " name
    close(path)
    return result
}
