#include "launcher/data_folder.h"

#include "judge/support/options.h"
#include "launcher/launch_options.h"
#include "scenario/line_reader.h"

extern "C" {
#include "runtime/frame.h"
}

#include <fcntl.h>
#include <fstream>
#include <nlohmann/json.hpp>
#include <random>
#include <sys/file.h>
#include <sys/stat.h>
#include <tuple>
#include <unistd.h>

namespace judge
{
namespace
{

namespace fs = std::filesystem;

nlohmann::json FixedSettings(const RealSetup &setup)
{
    nlohmann::json settings = {
        {"nodes", setup.nodes}, {"n", setup.n}, {"program", setup.program}};

    if (setup.first > 0)
        settings["first"] = setup.first;
    for (const auto &[name, value] : RingSettings(setup))
        settings[name] = value;
    return settings;
}

std::string OtherFolder()
{
    return FormatOption("data", "another folder");
}

[[noreturn]] void CannotUse(const fs::path &path, const std::string &reason)
{
    throw UsageError(Format("{} cannot be used: {}; try {}", path.string(),
                            reason, OtherFolder()));
}

void SyncFolder(const fs::path &path)
{
    const int folder = open(path.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC);

    fsync(folder); // not every file system supports this
    close(folder);
}

// Creates a folder and its missing ancestors, so that they survive a power
// failure.
void CreateFolderDurably(const fs::path &folder)
{
    fs::path path;

    for (const fs::path &part : fs::absolute(folder)) {
        std::error_code error;

        path /= part;
        if (fs::create_directory(path, error))
            SyncFolder(path.parent_path());
        if (error == std::errc::file_exists)
            CannotUse(folder, std::strerror(ENOTDIR));
        if (error)
            CannotUse(folder, error.message());
    }
}

// Replaces the file atomically and durably.
void ReplaceFile(const fs::path &path, const std::string &text)
{
    const fs::path temporary = path.string() + ".new";
    const int file =
        open(temporary.c_str(), O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0644);
    const bool written = file >= 0 &&
                         write(file, text.data(), text.size()) ==
                             static_cast<ssize_t>(text.size()) &&
                         fsync(file) == 0 &&
                         rename(temporary.c_str(), path.c_str()) == 0;
    const int error = errno;

    close(file);
    if (!written)
        CannotUse(path, std::strerror(error));
    SyncFolder(path.parent_path());
}

// Returns the nodes that have a store folder or a witness file in `data`.
std::set<node_id> NodesIn(const fs::path &data)
{
    const std::string prefix = "node-";
    std::set<node_id> nodes;

    for (const auto &entry : fs::directory_iterator(data)) {
        const fs::path &path = entry.path();
        const std::string name =
            path.extension() == ".witness" ? path.stem() : path.filename();

        if (!name.starts_with(prefix))
            continue;
        if (const auto number = ReadNumber(name.substr(prefix.size())))
            nodes.insert(static_cast<node_id>(*number));
    }
    return nodes;
}

} // namespace

DataFolder::DataFolder(const RealSetup &setup)
    : setup_(setup), settings_file_(setup.data / "cluster.json")
{
    Lock();
}

void DataFolder::Open()
{
    if (opened_)
        return;
    for (const node_id node : NodesIn(setup_.data))
        if (fs::exists(StoreOf(node) / "data.mdb"))
            was_empty_ = false;
    // If there are no stores, the saved settings are ignored, so that any
    // cluster can use the folder.
    if (was_empty_)
        RemoveWitnesses();
    else if (fs::exists(settings_file_))
        Load();
    else
        CheckWithoutSettings();
    LoadName();
    CheckNotALiveCopy();
    opened_ = true;
}

DataFolder::~DataFolder()
{
    std::error_code ignored;

    if (!started_)
        for (const node_id node : created_) {
            fs::remove_all(StoreOf(node), ignored);
            fs::remove(WitnessFile(setup_.data, node), ignored);
        }
    if (!started_ && was_empty_ && IsInPlace())
        for (const fs::path &path : new_files_)
            fs::remove(path, ignored);
    if (opened_)
        std::ignore = ftruncate(lock_, 0);
    close(lock_);
}

void DataFolder::Lock()
{
    std::error_code ignored;

    for (const char *name :
         {"cluster.name", "cluster.name.new", "cluster.json.new", "lock"})
        if (!fs::exists(setup_.data / name, ignored))
            new_files_.push_back(setup_.data / name);
    CreateFolderDurably(setup_.data);
    lock_ = open((setup_.data / "lock").c_str(), O_WRONLY | O_CREAT | O_CLOEXEC,
                 0644);
    if (lock_ >= 0 && flock(lock_, LOCK_EX | LOCK_NB) == 0)
        return;
    if (errno == EWOULDBLOCK)
        throw UsageError(
            Format("a cluster is already running on {}; stop it, or use {}",
                   setup_.data.string(), OtherFolder()));
    CannotUse(setup_.data, std::strerror(errno));
}

bool DataFolder::IsInPlace() const
{
    struct stat held = {}, named = {};

    return fstat(lock_, &held) == 0 &&
           stat((setup_.data / "lock").c_str(), &named) == 0 &&
           held.st_ino == named.st_ino && held.st_dev == named.st_dev;
}

void DataFolder::CheckInPlace() const
{
    if (!IsInPlace())
        throw UsageError(setup_.data.string() +
                         " was deleted, moved or replaced while the cluster "
                         "was running. Start the cluster again");
}

// A copy of a running cluster captures each node at a different time, so a node
// may be older than what its peers have seen of it. While the cluster runs, the
// lock file contains its own inode number and creation time, which a copy does
// not preserve. A copy that overwrites the files in place does preserve them,
// so they are followed by the status change time of cluster.name. Releases
// before 3.0 did not record that time.
void DataFolder::CheckNotALiveCopy()
{
    const fs::path path = setup_.data / "lock";
    struct statx status = {};
    struct stat name = {};
    std::string recorded, recorded_change;

    statx(lock_, "", AT_EMPTY_PATH, STATX_INO | STATX_BTIME, &status);
    const std::string identity =
        Format("{}-{}.{}", status.stx_ino, status.stx_btime.tv_sec,
               status.stx_btime.tv_nsec);
    stat((setup_.data / "cluster.name").c_str(), &name);
    const std::string change =
        Format("{}.{}", name.st_ctim.tv_sec, name.st_ctim.tv_nsec);
    std::ifstream(path) >> recorded >> recorded_change;
    if (!was_empty_ && !recorded.empty() &&
        (recorded != identity ||
         (!recorded_change.empty() && recorded_change != change)))
        throw UsageError(
            setup_.data.string() +
            " is a copy of a cluster that had not been stopped, so its nodes "
            "could lose acknowledged writes. Stop the original and copy it "
            "again. If the nodes had crashed before the copy was made, "
            "delete " +
            path.string());
    std::ofstream(path) << identity << " " << change << "\n";
}

// The witnesses of an earlier cluster would make the nodes refuse new stores.
void DataFolder::RemoveWitnesses()
{
    for (const node_id node : NodesIn(setup_.data))
        fs::remove(WitnessFile(setup_.data, node));
}

// Reads the cluster's name, or generates one. Stores of earlier releases have
// no name, and adopt this one.
void DataFolder::LoadName()
{
    const fs::path path = setup_.data / "cluster.name";

    if (!fs::exists(path)) {
        std::random_device random;

        ReplaceFile(path, Format("{:08x}{:08x}\n", random(), random()));
    }
    std::ifstream(path) >> name_;
    if (!cluster_name_is_valid(name_.c_str()))
        throw UsageError(path.string() + " is damaged; restore it, or use " +
                         OtherFolder());
}

void DataFolder::Load()
{
    std::string options;
    std::vector<std::string> defaults;
    nlohmann::json found;

    try {
        // Deep nesting would overflow the stack, so such values are dropped.
        found = nlohmann::json::parse(
            std::ifstream(settings_file_),
            [](int depth, auto, auto &) { return depth < 10; });
        if (const char *name = FactsOf(found.at("program")).name; *name != '\0')
            found["program"] = name; // resolves an alias
        disks_ = found.value("disks", disks_);
        found.erase("disks");
        options = FormatOption("nodes", found.at("nodes").dump()) + " " +
                  FormatOption("n", found.at("n").dump()) + " " +
                  FormatOption("program", found.at("program"));
        if (found.contains("first"))
            options += " " + FormatOption("first", found["first"].dump());
        for (const char *name : kRingSettings)
            if (found.contains(name))
                options += " " + FormatOption(name, found[name]);
            else if (FixedSettings(setup_).contains(name))
                defaults.push_back(FormatOption(name));
        if (!defaults.empty())
            options += " and the default " + Listed(defaults);
    } catch (const nlohmann::json::exception &) {
        throw UsageError(settings_file_.string() +
                         " is damaged; restore it, or use " + OtherFolder());
    }
    if (found != FixedSettings(setup_))
        throw UsageError(Format("{} contains the data of a cluster with {}; "
                                "use the same options, or {}",
                                setup_.data.string(), options, OtherFolder()));
    started_ = true;
}

// Without cluster.json, only the number of nodes can be verified.
void DataFolder::CheckWithoutSettings() const
{
    const node_id nodes = *NodesIn(setup_.data).rbegin();

    if (nodes != setup_.nodes)
        throw UsageError(Format("{} is missing, and the stores belong to a "
                                "cluster with {}; use the same options, or {}",
                                settings_file_.string(),
                                FormatOption("nodes", std::to_string(nodes)),
                                OtherFolder()));
    std::fprintf(stderr,
                 "warning: %s is missing; assuming that the stores were "
                 "created with %s %s\n",
                 settings_file_.c_str(),
                 FormatOption("program", setup_.program).c_str(),
                 FormatOption("n", std::to_string(setup_.n)).c_str());
}

void DataFolder::Save() const
{
    nlohmann::json settings = FixedSettings(setup_);

    if (!disks_.empty())
        settings["disks"] = disks_;
    ReplaceFile(settings_file_, settings.dump() + "\n");
}

fs::path DataFolder::StoreOf(node_id node) const
{
    return setup_.data / Format("node-{}", node);
}

// LMDB treats an empty file as a new store.
bool DataFolder::HasStore(node_id node) const
{
    std::error_code error;
    const uintmax_t size = fs::file_size(StoreOf(node) / "data.mdb", error);

    return error ? error != std::errc::no_such_file_or_directory : size > 0;
}

void DataFolder::MarkStarted()
{
    if (!started_)
        Save();
    started_ = true;
}

uint32_t DataFolder::PrepareStart(node_id node)
{
    const bool requested = wiped_.erase(node) > 0;
    const uint32_t disk = disks_.contains(node) ? disks_[node] : 1;

    CheckInPlace();
    if (HasStore(node))
        return disk;
    if (!started_) {
        if (!fs::exists(StoreOf(node)))
            created_.insert(node);
        return disk;
    }
    if (!requested && !setup_.HasHints())
        throw UsageError(Format(
            "its store in {} is gone, and the program {} would lose "
            "acknowledged writes if the node rejoined without it. Put the "
            "store back, or start an empty cluster in another folder (make "
            "cluster DATA=folder)",
            StoreOf(node).string(), setup_.program));
    disks_[node] = disk + 1;
    Save();
    return disk + 1;
}

void DataFolder::AllowEmptyStart(node_id node)
{
    wiped_.insert(node);
}

void DataFolder::Erase()
{
    CheckInPlace();
    for (const node_id node : NodesIn(setup_.data))
        fs::remove_all(StoreOf(node));
    fs::remove(settings_file_);
    fs::remove(setup_.data / "cluster.name");
    RemoveWitnesses();
    disks_.clear();
    wiped_.clear();
    opened_ = started_ = false;
    was_empty_ = true;
}

} // namespace judge
